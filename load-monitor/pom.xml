<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.sandrift</groupId>
    <artifactId>sandrift</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>load-monitor</artifactId>
  <name>Sandrift: load-monitor</name>
  <description>Who is in the cluster and how loaded each member is, shared through ZooKeeper</description>

  <dependencies>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-framework</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <!-- For LibraryFaults, which only Logback's configuration loads. -->
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Offers FreshZooKeeper, FaultCheck and the rest of the test kit to the tests of the other modules. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Maven resolves this jar even with -Dmaven.test.skip. -->
              <skip>false</skip>
              <includes>
                <include>**/FreshZooKeeper*</include>
                <include>**/TestZooKeeper*</include>
                <include>io/sandrift/load/AtLimit.class</include>
                <include>io/sandrift/load/Longest.class</include>
                <include>io/sandrift/load/Ports.class</include>
                <include>io/sandrift/load/sample/Samples.class</include>
                <include>io/sandrift/load/Program.class</include>
                <include>io/sandrift/load/TestPath.class</include>
                <include>io/sandrift/load/SkippedTests.class</include>
                <include>**/QuickPolling*</include>
                <include>io/sandrift/load/Seeds.class</include>
                <include>io/sandrift/load/Seeds$*</include>
                <include>io/sandrift/load/Seeded*</include>
                <include>io/sandrift/load/Draws.class</include>
                <include>io/sandrift/load/Draws$*</include>
                <include>io/sandrift/load/TestProgress*</include>
                <include>**/ExpectedFault.class</include>
                <include>**/FaultCheck.class</include>
                <include>junit-platform.properties</include>
                <include>failed-seeds.txt</include>
                <include>logback-test.xml</include>
                <include>io/sandrift/load/Sources.class</include>
                <include>META-INF/services/*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
