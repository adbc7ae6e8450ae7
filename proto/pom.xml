<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>proto</artifactId>
  <packaging>pom</packaging>
  <name>Bindery proto</name>
  <description>Builds the modules below proto.</description>
  <modules>
    <module>api</module>
    <module>model</module>
    <module>base</module>
  </modules>
</project>
