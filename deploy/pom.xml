<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>deploy</artifactId>
  <name>Bindery deploy</name>
  <description>The package, its launcher and sample, and the tests of the packaged program.</description>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>bindery-cli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <!-- Guava and gRPC bring these two into the package, so the bill of materials must list them. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
    <!-- Makes the manual's pages; not in the package. -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli-codegen</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-simulator</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <testResources>
      <testResource><directory>src/test/resources</directory></testResource>
      <testResource>
        <!-- Without these, the tests log every gRPC frame. -->
        <directory>../proto/model/src/test/resources</directory>
        <includes><include>logback-test.xml</include><include>junit-platform.properties</include></includes>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <!-- Otherwise the compiler finds the annotation processor in picocli-codegen, which nothing needs. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration><proc>none</proc></configuration>
      </plugin>
      <plugin>
        <!-- Writes the third-party notices and the bill of materials. The CycloneDX plugin does nothing while Maven is offline. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.5.0</version>
        <configuration>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <includedScopes>compile,runtime</includedScopes>
          <failOnMissing>true</failOnMissing>
          <!-- Maps licence names to SPDX identifiers. -->
          <licenseMerges>
            <licenseMerge>Apache-2.0|Apache 2.0|Apache License 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
            <licenseMerge>GPL-2.0-only|GNU General Public License, version 2</licenseMerge>
            <licenseMerge>MIT|MIT license|MIT License</licenseMerge>
          </licenseMerges>
          <!-- Any other licence fails the build. -->
          <includedLicenses>Apache-2.0|BSD-3-Clause|MIT|EPL-2.0|Bouncy Castle Licence</includedLicenses>
          <failOnBlacklist>true</failOnBlacklist>
          <force>true</force>
        </configuration>
        <executions>
          <execution>
            <id>third-party</id>
            <phase>prepare-package</phase>
            <goals><goal>add-third-party</goal></goals>
            <configuration>
              <thirdPartyFilename>THIRD-PARTY.txt</thirdPartyFilename>
              <excludedGroups>bindery</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>sbom</id>
            <phase>prepare-package</phase>
            <goals><goal>add-third-party</goal></goals>
            <configuration>
              <thirdPartyFilename>SBOM.cdx.json</thirdPartyFilename>
              <fileTemplate>${project.basedir}/src/sbom/cyclonedx.ftl</fileTemplate>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.asciidoctor</groupId>
        <artifactId>asciidoctor-maven-plugin</artifactId>
        <version>2.2.6</version>
        <executions>
          <execution>
            <id>manual</id>
            <phase>prepare-package</phase>
            <goals><goal>process-asciidoc</goal></goals>
            <configuration>
              <backend>manpage</backend>
              <sourceDirectory>${project.build.directory}/pages/man</sourceDirectory>
              <outputDirectory>${project.build.directory}/pages/man1</outputDirectory>
              <attributes>
                <!-- One date for every build of one commit. -->
                <docdate>2027-01-01</docdate>
                <reproducible/>
              </attributes>
              <logHandler><failIf><severity>ERROR</severity></failIf></logHandler>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>rocksdb</id>
            <phase>prepare-package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <finalName>rocksdbjni-${rocksdb.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <descriptors><descriptor>src/assembly/rocksdb.xml</descriptor></descriptors>
            </configuration>
          </execution>
          <execution>
            <id>package</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <finalName>bindery-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <!-- The Java example has its own Maven properties, which filtering must keep. -->
              <delimiters><delimiter>@</delimiter></delimiters>
              <descriptors><descriptor>src/assembly/package.xml</descriptor></descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Generates shell completion and man pages. It is declared after the assembly, because the Debian packages are built from the tar. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.5.0</version>
        <executions>
          <execution>
            <id>pages</id>
            <phase>process-classes</phase>
            <goals><goal>java</goal></goals>
            <configuration>
              <skip>false</skip> <!-- also in a quick build: the launcher prints these help texts -->
              <mainClass>bindery.pages.CommandDocsGenerator</mainClass>
              <classpathScope>compile</classpathScope> <!-- includes the provided scope -->
              <arguments><argument>${project.build.directory}/pages</argument><argument>${project.basedir}/..</argument></arguments>
            </configuration>
          </execution>
          <execution>
            <id>embedded-libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>bindery.pages.EmbeddedLibraries</argument>
                <argument>${project.build.directory}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The tests here run the packaged program: after package, before verify. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
        <configuration>
          <argLine>@{argLine} ${jdk.options} ${short-lived.options} -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</argLine>
          <forkCount>${it.forkCount}</forkCount>
          <!-- The short tests of the package "distribution" run last, so that all forks finish at about the same time. -->
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <bindery.package>${project.build.directory}/bindery-${project.version}.tar.gz</bindery.package>
            <bindery.cpu.reports>${project.build.directory}/failsafe-reports</bindery.cpu.reports>
            <bindery.debs>${project.build.directory}</bindery.debs>
            <bindery.sample>${project.basedir}/sample</bindery.sample>
            <bindery.store.sources>${project.basedir}/../store/rocksdb/src/main/java</bindery.store.sources>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Without relocation, all nodes share the class archive. -->
            <BINDERY_JAVA_OPTS>${short-lived.options} -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0</BINDERY_JAVA_OPTS>
          </environmentVariables>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- In the last module, so that the notice is near the end of the output. -->
      <id>without-root</id>
      <activation><property><name>!root-tests</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.1.0</version>
            <executions>
              <execution>
                <id>root-tests-notice</id>
                <phase>test</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target><echo level="warning">The unit tests that need root were left out. deploy/verify runs them.</echo></target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Builds the Debian packages if dpkg-deb is installed. -->
      <id>debian</id>
      <activation><file><exists>/usr/bin/dpkg-deb</exists></file></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>deb</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/debian/build</executable>
                  <arguments>
                    <argument>${project.build.directory}/bindery-${project.version}.tar.gz</argument>
                    <argument>${project.build.directory}</argument>
                  </arguments>
                </configuration>
              </execution>
              <execution>
                <id>deb-routes</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/debian/routes/build</executable>
                  <arguments>
                    <argument>${project.build.directory}/bindery-${project.version}.tar.gz</argument>
                    <argument>${project.basedir}/../server/routes/target/runtime.tar</argument>
                    <argument>${project.build.directory}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
