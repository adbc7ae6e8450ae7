<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>bindery</groupId>
  <artifactId>parent</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Bindery</name>
  <description>A replicated store of DHCPv6 bindings that answers bulk leasequery from every node.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>proto</module>
    <module>store</module>
    <module>server/client</module>
    <module>server/common</module>
    <module>server/routes</module>
    <module>server/api-client</module>
    <module>server/connectors</module>
    <module>server/leasequery</module>
    <module>server/feed</module>
    <module>server/operations</module>
    <module>server/node</module>
    <module>server/cli</module>
    <module>server/simulator</module>
    <module>server</module>
    <module>deploy</module>
  </modules>

  <properties>
    <revision>2.0.0</revision> <!-- the version of the program and of all its packages -->
    <argLine></argLine> <!-- JVM options of the tests; the coverage profile sets it -->
    <!-- Number of parallel system test JVMs. More than one needs network namespaces (deploy/verify). -->
    <it.forkCount>1</it.forkCount>
    <it.outputToFile>true</it.outputToFile>
    <quick>false</quick>
    <skipTests>false</skipTests>
    <skipUnitTests>${skipTests}</skipUnitTests> <!-- true leaves the system tests -->
    <jdk.options></jdk.options> <!-- JVM options of the tests that only newer JDKs accept -->
    <!-- The C2 compiler and G1 do not pay off in the tests' JVMs, which live for minutes. Huge pages save page faults. -->
    <short-lived.options>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -XX:+UseTransparentHugePages -Xlog:pagesize=off -XX:Tier3InvocationThreshold=600 -XX:Tier3MinInvocationThreshold=300</short-lived.options>
    <excludedGroups>root</excludedGroups> <!-- the JUnit tag of unit tests that need root -->
    <fixtures.phase>none</fixtures.phase> <!-- package, in modules whose test classes others use -->
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed timestamp makes the archives reproducible. -->
    <project.build.outputTimestamp>2027-01-09T00:00:00Z</project.build.outputTimestamp>

    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <commons.compress.version>1.28.0</commons.compress.version>
    <errorprone.version>2.42.0</errorprone.version>
    <googlejavaformat.version>1.28.0</googlejavaformat.version>
    <fastcsv.version>4.4.0</fastcsv.version>
    <fastexcel.version>0.20.2</fastexcel.version>
    <grpc.version>1.86.0</grpc.version>
    <jackson.version>2.23.1</jackson.version>
    <jmh.version>1.37</jmh.version>
    <!-- jqwik 1.10 adds a usage clause, and writes a notice about it into the output of the tests. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jazzer.version>0.30.0</jazzer.version>
    <json.schema.version>2.0.8</json.schema.version>
    <junit.version>5.14.5</junit.version>
    <kubernetes.model.version>7.9.1</kubernetes.model.version>
    <logback.version>1.6.10</logback.version>
    <netty.version>4.2.22.Final</netty.version>
    <nullaway.version>0.12.10</nullaway.version>
    <picocli.version>4.7.7</picocli.version>
    <prometheus.version>1.10.0</prometheus.version>
    <protobuf.version>3.25.9</protobuf.version>
    <!-- RatisInternals lists the private members of Ratis that we use. Check their users before you change this version. -->
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <spotless.version>2.46.1</spotless.version>
    <uplot.version>1.6.30</uplot.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-base</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-rocksdb</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-routes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-api-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-leasequery</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-feed</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-operations</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-base</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-rocksdb</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-raft</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-client</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-common</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-routes</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-api-client</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-connectors</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-leasequery</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-feed</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-operations</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-node</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>bindery</groupId><artifactId>bindery-simulator</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>org.dhatim</groupId><artifactId>fastexcel</artifactId><version>${fastexcel.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons.compress.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli-codegen</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${kubernetes.model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${kubernetes.model.version}</version></dependency>
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json.schema.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <!-- Pins that make the dependency tree converge. -->
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>2.52.0</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <dependency><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId><version>3.1</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Annotations for the static checks. Nothing needs them at run time. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes><include>LICENSE</include><include>NOTICE</include></includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.4.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.14.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.5.4</version>
          <configuration><redirectTestOutputToFile>${it.outputToFile}</redirectTestOutputToFile></configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <skip>${quick}</skip>
            <excludePackageNames>bindery.util</excludePackageNames>
            <doclint>all,-missing</doclint>
            <detectOfflineLinks>false</detectOfflineLinks>
            <quiet>true</quiet>
          </configuration>
          <executions><execution><id>library</id><goals><goal>jar</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.3.1</version>
          <executions><execution><id>library</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.21.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <!-- Netty reports every leaked buffer with the place of its allocation. Recording each access too would be slow. -->
            <!-- Classes load faster without bytecode verification. The system tests still run with it. -->
            <argLine>@{argLine} ${jdk.options} ${short-lived.options} -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Xms256m -Xmx1g -Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.targetRecords=0</argLine>
            <skipTests>${skipUnitTests}</skipTests>
            <runOrder>alphabetical</runOrder> <!-- the same on every machine -->
            <trimStackTrace>false</trimStackTrace>
            <!-- Tests provoke warnings and stack traces. They go to target/surefire-reports. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- Replaces ${revision} in the POMs that are installed. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.7.3</version>
        <executions>
          <execution>
            <phase>pre-integration-test</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Modules share test fixtures through these jars. Maven resolves them even if tests are skipped. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>fixtures</id>
            <phase>${fixtures.phase}</phase>
            <goals><goal>test-jar</goal></goals>
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <id>rules</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <dependencyConvergence/>
                <requireUpperBoundDeps/>
                <banDuplicatePomDependencyVersions/>
                <requirePluginVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless.version}</version>
        <configuration>
          <java>
            <googleJavaFormat><version>${googlejavaformat.version}</version></googleJavaFormat>
            <removeUnusedImports/>
            <formatAnnotations/>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs>
            <arg>-XDstringConcat=inline</arg> <!-- avoids generating code for each string concatenation at startup -->
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Otherwise each test JVM warns about RocksDB's native code and protobuf's use of sun.misc.Unsafe. -->
      <id>jdk24</id>
      <activation><jdk>[24,)</jdk></activation>
      <properties><jdk.options>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jdk.options></properties>
    </profile>
    <profile>
      <!-- Writes line coverage to target/site/jacoco of each module: mvn -Dcoverage verify. -->
      <id>coverage</id>
      <activation><property><name>coverage</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.13</version>
            <executions>
              <execution><goals><goal>prepare-agent</goal></goals></execution>
              <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Also runs the unit tests that need root: mvn -Droot-tests test. -->
      <id>root-tests</id>
      <activation><property><name>root-tests</name></property></activation>
      <properties><excludedGroups/></properties>
    </profile>
    <profile>
      <!--
        Runs the static checks: mvn -Plint test-compile. Other builds leave them out, because a newer JDK brings new
        warnings, and changes the compiler internals that Error Prone and the formatter use. The checks have their own
        directory, so that tests can run in parallel.
      -->
      <id>lint</id>
      <properties>
        <warnings>-Werror</warnings> <!-- override with -Dwarnings= to see the findings of all modules -->
      </properties>
      <build>
        <directory>${project.basedir}/target/lint</directory>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution><goals><goal>check</goal></goals><phase>validate</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xlint:all,-processing,-serial</arg>
                <arg>${warnings}</arg>
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/lint/generated-.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Leaves the unit tests to the module `test-pool`, which runs them all. -->
      <id>pooled-tests</id>
      <modules><module>server/test-pool</module></modules>
      <properties><skipUnitTests>true</skipUnitTests></properties>
    </profile>
    <profile>
      <!-- Compiles in a separate directory, so that another JDK can do so while the tests run. -->
      <id>other-jdk</id>
      <build><directory>${project.basedir}/target/other-jdk</directory></build>
    </profile>
    <profile>
      <!-- Builds only the tar: mvn -Dquick package. -->
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <enforcer.skip>true</enforcer.skip>
        <license.skipAddThirdParty>true</license.skipAddThirdParty>
        <maven.antrun.skip>true</maven.antrun.skip>
        <japicmp.skip>true</japicmp.skip>
        <maven.source.skip>true</maven.source.skip>
        <asciidoctor.skip>true</asciidoctor.skip>
        <exec.skip>true</exec.skip> <!-- the packages for Debian, and the bill of materials -->
      </properties>
    </profile>
  </profiles>
</project>
