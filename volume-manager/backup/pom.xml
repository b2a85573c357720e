<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.sandrift</groupId>
    <artifactId>sandrift</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>volume-backup</artifactId>
  <name>Sandrift: volume-backup</name>
  <description>The backup format, its targets, and the rules of retention</description>

  <dependencies>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>volume-manager</artifactId>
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
      <groupId>io.sandrift</groupId>
      <artifactId>load-monitor</artifactId>
      <type>test-jar</type>
    </dependency>
  </dependencies>
</project>
