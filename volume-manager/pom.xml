<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.sandrift</groupId>
    <artifactId>sandrift</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>volume-manager</artifactId>
  <name>Sandrift: volume-manager</name>
  <description>Volumes: their catalog, striping, partition map and placement, and the commands that administer them</description>

  <dependencies>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>load-monitor</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.davidmoten</groupId>
      <artifactId>aws-lightweight-client-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.airlift</groupId>
      <artifactId>aircompressor</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>load-monitor</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- Servers show the manual, so that alerts can link to it. -->
      <resource>
        <directory>../docs</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
        <includes>
          <include>*.md</include>
          <include>*.png</include>
          <include>*.svg</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
