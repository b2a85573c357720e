<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.sandrift</groupId>
    <artifactId>sandrift</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>volume-cli</artifactId>
  <name>Sandrift: volume-cli</name>
  <description>The commands that administer a cluster through its admin API</description>

  <properties>
    <!-- Starting further processes would take longer than these few tests. -->
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>volume-manager</artifactId>
    </dependency>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>volume-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>load-monitor</artifactId>
      <type>test-jar</type>
    </dependency>
  </dependencies>
</project>
