<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>bindery-simulator</artifactId>
  <name>Bindery simulator</name>
  <description>Runs the feeders and a node through generated days, and judges their answers. It has only test code.</description>
  <properties><fixtures.phase>package</fixtures.phase></properties>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>bindery-node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId><scope>test</scope></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><type>test-jar</type></dependency>
  </dependencies>
</project>
