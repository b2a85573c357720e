<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.sandrift</groupId>
    <artifactId>sandrift</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>volume-dashboard</artifactId>
  <name>Sandrift: volume-dashboard</name>
  <description>The pages of the dashboard, and the manual that servers show</description>

  <properties>
    <!-- Starting further processes would take longer than these few tests. -->
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Only for the test kit. -->
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>load-monitor</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.sandrift</groupId>
      <artifactId>load-monitor</artifactId>
      <type>test-jar</type>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- Servers show the manual, so that alerts can link to it. It is served as one folder, so a page keeps its address when it moves. -->
      <resource>
        <directory>../../docs</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
        <includes>
          <include>*.md</include>
          <include>*.png</include>
        </includes>
      </resource>
      <resource>
        <directory>../../docs/evaluate</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
      </resource>
      <resource>
        <directory>../../docs/tutorials</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
      </resource>
      <resource>
        <directory>../../docs/tasks</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
      </resource>
      <resource>
        <directory>../../docs/troubleshooting</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
      </resource>
      <resource>
        <directory>../../docs/explanations</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
      </resource>
      <resource>
        <directory>../../docs/reference</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
      </resource>
      <resource>
        <directory>../../docs/contributing</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
      </resource>
      <resource>
        <directory>../..</directory>
        <targetPath>io/sandrift/volume/dashboard/manual</targetPath>
        <includes>
          <include>CHANGELOG.md</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
