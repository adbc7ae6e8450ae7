<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>bindery-operations</artifactId>
  <name>Bindery operations</name>
  <description>The services for operators: administration, health checks, lookups, watches and the console.</description>
  <properties><fixtures.phase>package</fixtures.phase></properties>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>bindery-leasequery</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-feed</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>org.dhatim</groupId><artifactId>fastexcel</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-leasequery</artifactId><type>test-jar</type></dependency>
    <!-- LeaseDataMaskTest masks the findings of the Kea feeders. -->
    <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
