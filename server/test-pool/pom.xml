<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <!--
    Only deploy/test uses this module, through the profile pooled-tests. Without it, each module would wait for the slowest
    test of its dependencies, and then start and warm up its own JVMs. No module depends on this one, so Maven builds and
    tests the package at the same time.
  -->
  <artifactId>test-pool</artifactId>
  <packaging>pom</packaging>
  <name>Bindery unit tests</name>
  <description>Runs the unit tests of all modules in one pool of JVMs.</description>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>server</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-base</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-rocksdb</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-raft</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-client</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-common</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-routes</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-api-client</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-leasequery</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-feed</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-operations</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-node</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-cli</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-simulator</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution><goals><goal>test</goal></goals></execution>
        </executions>
        <configuration>
          <skipTests>false</skipTests>
          <dependenciesToScan><dependency>bindery:*:test-jar</dependency></dependenciesToScan>
          <!-- The tests run as if they all belonged to the module `server`. -->
          <workingDirectory>${maven.multiModuleProjectDirectory}/server</workingDirectory>
          <testClassesDirectory>${maven.multiModuleProjectDirectory}/server/target/test-classes</testClassesDirectory>
          <reportsDirectory>${maven.multiModuleProjectDirectory}/server/target/surefire-reports</reportsDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
