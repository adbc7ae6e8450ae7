<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>bindery-cli</artifactId>
  <name>Bindery command</name>
  <description>The bindery command.</description>
  <properties><fixtures.phase>package</fixtures.phase></properties>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>bindery-node</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-routes</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.dhatim</groupId><artifactId>fastexcel</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-leasequery</artifactId><type>test-jar</type></dependency>
  </dependencies>
</project>
