<?xml version="1.0" encoding="UTF-8"?>
<!-- Ant targets that deploy/pom.xml runs once the jars are in target/sandrift/lib. -->
<project name="libraries">
  <property name="lib" location="${project.build.directory}/sandrift/lib"/>
  <property name="linux" location="${project.build.directory}/linux/lib"/>

  <!-- The attributes are one processor's names: in uname -m, and in each project's jar. -->
  <macrodef name="unpack">
    <attribute name="machine"/>
    <attribute name="rocksdb"/>
    <attribute name="netty"/>
    <attribute name="jna"/>
    <sequential>
      <unzip dest="${lib}/native/linux-@{machine}">
        <fileset dir="${lib}" includes="netty-*-linux-@{netty}.jar jna-${jna.version}.jar snappy-java-*.jar"/>
        <patternset>
          <include name="META-INF/native/*.so"/>
          <include name="com/sun/jna/linux-@{jna}/*.so"/>
          <include name="org/xerial/snappy/native/Linux/@{machine}/*.so"/>
        </patternset>
        <flattenmapper/>
      </unzip>
      <unzip src="${lib}/rocksdbjni-${rocksdb.version}.jar" dest="${lib}/native/linux-@{machine}">
        <patternset includes="librocksdbjni-@{rocksdb}.so librocksdbjni-@{rocksdb}-musl.so"/>
        <!-- RocksDB.loadLibrary(directories) looks for this name, with "jni" twice. -->
        <globmapper from="librocksdbjni-*" to="librocksdbjnijni-*"/>
      </unzip>
    </sequential>
  </macrodef>

  <!-- Copies a jar without its native libraries, and adds the nested files. -->
  <macrodef name="trim">
    <attribute name="jar"/>
    <element name="files" implicit="true" optional="true"/>
    <sequential>
      <!-- A local time, so that the bytes are the same in every time zone. -->
      <zip destfile="${linux}/@{jar}-linux.jar" filesonly="true" modificationtime="01/01/2000 12:00 PM">
        <zipfileset src="${lib}/@{jar}.jar" excludes="**/*.so **/*.dll **/*.dylib **/*.jnilib **/*.a"/>
        <files/>
      </zip>
    </sequential>
  </macrodef>

  <!-- Servers load these in place. The jars beside them stay whole, so the source tree runs on any system. -->
  <target name="unpack-natives">
    <unpack machine="x86_64" rocksdb="linux64" netty="x86_64" jna="x86-64"/>
    <unpack machine="aarch64" rocksdb="linux-aarch64" netty="aarch_64" jna="aarch64"/>
  </target>

  <!-- Makes the packages' lib. The small libraries stay in their jars too, for programs that don't use the launcher. -->
  <target name="keep-linux-only">
    <delete dir="${linux}"/>
    <copy todir="${linux}">
      <fileset dir="${lib}" excludes="rocksdbjni-*.jar jna-${jna.version}.jar snappy-java-*.jar netty-*-osx-*.jar netty-*-windows-*.jar"/>
    </copy>
    <trim jar="rocksdbjni-${rocksdb.version}"/>
    <trim jar="jna-${jna.version}">
      <!-- Not from the jar, whose entries have times that would make the result depend on the time zone. -->
      <zipfileset file="${lib}/native/linux-x86_64/libjnidispatch.so" prefix="com/sun/jna/linux-x86-64"/>
      <zipfileset file="${lib}/native/linux-aarch64/libjnidispatch.so" prefix="com/sun/jna/linux-aarch64"/>
    </trim>
    <trim jar="snappy-java-${snappy.version}">
      <zipfileset src="${lib}/snappy-java-${snappy.version}.jar" includes="**/Linux/x86_64*/* **/Linux/aarch64/*"/>
    </trim>
  </target>
</project>
