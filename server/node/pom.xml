<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>bindery-node</artifactId>
  <name>Bindery node</name>
  <description>A cluster node: reads the configuration, and starts and stops the replica and the services.</description>
  <properties><fixtures.phase>package</fixtures.phase></properties>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>bindery-leasequery</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-feed</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-operations</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-api-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <!-- Projects that depend on this module do not see our pins. They would get the Android build of Guava, which parts of gRPC ask for. -->
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-base</artifactId><type>test-jar</type></dependency>
    <!-- The tests feed a node with the real feeder. -->
    <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
