<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.sandrift</groupId>
    <artifactId>sandrift</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>deploy-host-tools</artifactId>
  <name>Sandrift: deploy-host-tools</name>
  <description>The commands that set a machine up, format its drives, and attach volumes at a host</description>

  <properties>
    <!-- Starting further processes would take longer than these few tests. -->
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>deploy-linux</artifactId>
    </dependency>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>volume-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>san-server</artifactId>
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
</project>
