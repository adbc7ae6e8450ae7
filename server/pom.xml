<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>server</artifactId>
  <name>Bindery server</name>
  <description>Holds the tests that span several modules. It is not part of the package.</description>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>bindery-cli</artifactId></dependency>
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
</project>
