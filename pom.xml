<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.millrace</groupId>
  <artifactId>millrace-parent</artifactId>
  <version>3.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Millrace</name>
  <description>Keeps other systems in step with MongoDB.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>tools/lab</module>
    <module>base</module>
    <module>contracts</module>
    <module>source</module>
    <module>engine</module>
    <module>library</module>
    <module>views</module>
    <module>config</module>
    <module>writer</module>
    <module>targets/sql</module>
    <module>targets/crate</module>
    <module>targets/iceberg</module>
    <module>targets/kafka</module>
    <module>targets/mongodb</module>
    <module>targets/nats</module>
    <module>targets/opensearch</module>
    <module>targets/postgres</module>
    <module>targets/sqlite</module>
    <module>targets/stdout</module>
    <module>connect</module>
    <module>verify</module>
    <module>tap</module>
    <module>tools/conformance</module>
    <module>tools/demo</module>
    <module>service</module>
    <module>tests</module>
    <module>bench</module>
    <module>examples</module>
    <module>tools/skips</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Reproducible builds: every archive entry carries this time. -->
    <project.build.outputTimestamp>2027-01-10T00:00:00Z</project.build.outputTimestamp>
    <mongodb.version>5.17.0</mongodb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <aws.version>2.61.10</aws.version>
    <kafka.version>4.4.0</kafka.version>
    <jetty.version>12.1.16</jetty.version>
    <httpcore.version>5.5.1</httpcore.version>
    <mvstore.version>2.6.260</mvstore.version>
    <!-- -Dservers=skip leaves out the tests that need a real server. -->
    <servers>require</servers>
    <!-- -Drepetitions=run includes the tests with @Repetition. -->
    <repetitions>skip</repetitions>
    <!-- source, views and library set this to false, so that -Pfull tests them on all versions of MongoDB. -->
    <other.mongodbs.skip>true</other.mongodbs.skip>
    <!-- The MongoDB to download, unless MONGOD or -Dmongod.version chooses. If empty, it is the lab's default.
         8.0 is a costly debug build. The guards use it in the modules whose code depends on the version, and the
         tiers with @SystemTest use it everywhere. -->
    <mongod.preferred/>
    <test.heap>768m</test.heap>
    <!-- Whether tests and their servers keep their files in memory, if there is plenty. -->
    <test.in.memory>true</test.in.memory>
    <test.temp.dirs>dev.millrace.testing.TempDirs</test.temp.dirs>
    <!-- JVMs that share the tests of a module. Most modules run beside others; one that runs alone needs more.
         Each JVM warms up and starts servers by itself, so only the long tiers pay for more of them. -->
    <forks.beside>1</forks.beside>
    <forks.alone>1</forks.alone>
    <test.forks>${forks.beside}</test.forks>
    <!-- Flags for JVMs that end before compiling for speed pays; QuickJvm in lab explains them. -->
    <quick.jvm>${maven.multiModuleProjectDirectory}/.mvn/quick-jvm.options</quick.jvm>
    <test.jvm.args>"-XX:VMOptionsFile=${quick.jvm}"</test.jvm.args>
    <!-- The same everywhere, and with this module's short classes last: no fork waits long for the other. -->
    <test.order>reversealphabetical</test.order>
    <!-- Surefire runs the tests whose tags a tier does not exclude. Failsafe runs the tests with @SystemTest, in the profiles system and full. -->
    <surefire.version>3.7.0</surefire.version>
    <test.tier>quick</test.tier>
    <first.tier.skip>false</first.tier.skip>
    <first.tier.excludes>system</first.tier.excludes>
    <!-- The rest applies to both. Logs go to target/*-reports/*-output.txt. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- CpuMeter shows the progress with fewer lines. -->
    <surefire.printSummary>false</surefire.printSummary>
    <test.long.runs/>
    <!-- ./try shake attaches its debugger with this option, and keeps the timeouts. -->
    <test.agent/>
    <test.timeouts>disabled_on_debug</test.timeouts>
    <!-- With two cores the JDK's common pool has one thread: a task that waits would hold up all others for ever.
         The locale is the one that Main sets. -->
    <argLine>
      -Xmx${test.heap} ${test.jvm.args} ${test.agent} -Djava.util.concurrent.ForkJoinPool.common.parallelism=16
      --enable-native-access=ALL-UNNAMED -Dservers=${servers} -Dservers.small=true -Dtest.in.memory=${test.in.memory}
      -Duser.language=en -Duser.country= -Duser.language.format=en -Duser.country.format=
      -Dmongod.preferred=${mongod.preferred} -Dtest.tier=${test.tier} -Drepetitions=${repetitions} ${test.long.runs}
    </argLine>
    <!-- A test that waits for ever fails by name, with the stacks of all threads. -->
    <test.junit.parameters>
      junit.jupiter.execution.timeout.default = 10 m
      junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
      junit.jupiter.execution.timeout.threaddump.enabled = true
      junit.jupiter.execution.timeout.mode = ${test.timeouts}
      junit.jupiter.extensions.autodetection.enabled = true
      junit.jupiter.tempdir.factory.default = ${test.temp.dirs}
    </test.junit.parameters>
    <!-- For what no timeout of JUnit reaches, such as a static initializer. -->
    <test.fork.seconds>3600</test.fork.seconds>
    <!-- Otherwise Python compiles the Singer programs at each start. -->
    <test.hidden.variables>PYTHONDONTWRITEBYTECODE</test.hidden.variables>
    <checker-qual.version>4.5.0</checker-qual.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Other libraries bring the next seven, often in older versions. They parse data from the network, so they get each fix. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>2.23.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty</groupId>
        <artifactId>jetty-bom</artifactId>
        <version>${jetty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty.ee10</groupId>
        <artifactId>jetty-ee10-bom</artifactId>
        <version>${jetty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.client5</groupId>
        <artifactId>httpclient5</artifactId>
        <version>5.7</version>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5</artifactId>
        <version>${httpcore.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5-h2</artifactId>
        <version>${httpcore.version}</version>
      </dependency>
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>1.17.1</version>
      </dependency>

      <dependency>
        <groupId>org.mongodb</groupId>
        <artifactId>bson</artifactId>
        <version>${mongodb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.mongodb</groupId>
        <artifactId>mongodb-driver-sync</artifactId>
        <version>${mongodb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>1.6.10</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>1.0.1</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>1.6.0-3</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>1.1.10.13</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>connect-api</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>io.nats</groupId>
        <artifactId>jnats</artifactId>
        <version>2.27.0</version>
        <exclusions>
          <!-- Another edition of the Bouncy Castle that base brings, with the same class names. -->
          <exclusion>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcprov-lts8on</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>3.55.0.0</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>42.7.15</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>3.3.0</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>3.3.0</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <version>3.3.0</version>
      </dependency>
      <!-- Ratis' copies of Netty and gRPC. Ratis itself names 1.1.0, whose Netty lacks security fixes for HTTP/2. -->
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-thirdparty-misc</artifactId>
        <version>1.1.2</version>
      </dependency>
      <dependency>
        <groupId>io.javalin</groupId>
        <artifactId>javalin</artifactId>
        <version>7.3.0</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>1.6.30</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>1.18.1</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>4.7.7</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>3.3.1</version>
      </dependency>
      <!-- Only for tests, which read charts, alerts and the description of the API. -->
      <dependency>
        <groupId>tools.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-yaml</artifactId>
        <version>3.3.1</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>3.2</version>
      </dependency>
      <dependency>
        <groupId>org.junit.jupiter</groupId>
        <artifactId>junit-jupiter</artifactId>
        <version>6.1.3</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>3.27.7</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>4.4.1</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>1.5.1</version>
        <scope>test</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <!-- The tag selects, not the name: one class can have tests of several tiers. -->
            <groups>system</groups>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <classesDirectory>${project.build.outputDirectory}</classesDirectory>
            <forkCount>${test.forks}</forkCount>
            <runOrder>${test.order}</runOrder>
            <forkedProcessTimeoutInSeconds>${test.fork.seconds}</forkedProcessTimeoutInSeconds>
            <excludedEnvironmentVariables>${test.hidden.variables}</excludedEnvironmentVariables>
            <properties>
              <configurationParameters>${test.junit.parameters}</configurationParameters>
            </properties>
          </configuration>
          <executions>
            <execution>
              <id>system-tests</id>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <!-- The next three build the Javadoc and source jars of library and writer, in the profile release.
             The Javadoc is made from a copy of the files that library/src/api/types.txt lists, so it shows no others. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
          <executions>
            <execution>
              <id>api-sources</id>
              <phase>post-integration-test</phase>
              <goals>
                <goal>run</goal>
              </goals>
              <configuration>
                <target>
                  <loadfile property="api.files" srcFile="${project.basedir}/../library/src/api/types.txt">
                    <filterchain>
                      <tokenfilter delimOutput=".java,">
                        <containsregex pattern="^dev"/>
                        <replacestring from="." to="/"/>
                      </tokenfilter>
                    </filterchain>
                  </loadfile>
                  <!-- The Javadoc of writer includes the types of the library, because the author of a target needs both. -->
                  <sync todir="${project.build.directory}/api-sources">
                    <fileset dir="${project.basedir}/../base/src/main/java" includes="${api.files}"/>
                    <fileset dir="${project.basedir}/../contracts/src/main/java" includes="${api.files}"/>
                    <fileset dir="${project.basedir}/../engine/src/main/java" includes="${api.files}"/>
                    <fileset dir="${project.basedir}/../library/src/main/java" includes="${api.files}"/>
                    <fileset dir="${project.build.sourceDirectory}" includes="${api.files}"/>
                  </sync>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <executions>
            <execution>
              <id>api-javadoc</id>
              <phase>verify</phase>
              <goals>
                <goal>jar</goal>
              </goals>
              <configuration>
                <sourcepath>${project.build.directory}/api-sources</sourcepath>
                <!-- Signatures also name unlisted types, which Javadoc finds in the jar of this module. -->
                <additionalDependencies>
                  <additionalDependency>
                    <groupId>${project.groupId}</groupId>
                    <artifactId>${project.artifactId}</artifactId>
                    <version>${project.version}</version>
                  </additionalDependency>
                </additionalDependencies>
                <overview>${project.basedir}/../library/src/api/overview.html</overview>
                <doctitle>Millrace ${project.version}</doctitle>
                <windowtitle>Millrace</windowtitle>
                <bottom>Licensed under Apache-2.0.</bottom>
                <doclint>all,-missing</doclint>
                <!-- Either would fetch a list of packages from another site. -->
                <detectJavaApiLink>false</detectJavaApiLink>
                <detectOfflineLinks>false</detectOfflineLinks>
                <use>false</use>
                <quiet>true</quiet>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <execution>
              <id>sources</id>
              <phase>verify</phase>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <!-- Writes target/bom.json of service and connect, in the profile release. It lists the libraries that they need at run time. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <executions>
            <execution>
              <phase>package</phase>
              <goals>
                <goal>makeBom</goal>
              </goals>
              <configuration>
                <projectType>application</projectType>
                <outputFormat>json</outputFormat>
                <includeProvidedScope>false</includeProvidedScope>
                <skipAttach>true</skipAttach>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- Compares library and writer with the API of release 2.0.0. A baseline has only the types of library/src/api/types.txt
             and their supertypes, so all other types can change. library/src/api/Shrink.java writes the baselines. -->
        <plugin>
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp-maven-plugin</artifactId>
          <version>1.1.0</version>
          <configuration>
            <oldVersion>
              <file>
                <path>${project.basedir}/src/api/${project.artifactId}-baseline.jar</path>
              </file>
            </oldVersion>
            <newVersion>
              <file>
                <path>${project.build.directory}/${project.build.finalName}.jar</path>
              </file>
            </newVersion>
            <parameter>
              <onlyModified>true</onlyModified>
              <excludes>
                <exclude>*.internal</exclude>
              </excludes>
              <!-- Signatures in a baseline name types that are no API, and that may no longer exist. -->
              <ignoreMissingClasses>true</ignoreMissingClasses>
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
              <skipHtmlReport>true</skipHtmlReport>
              <skipMarkdownReport>true</skipMarkdownReport>
              <skipXmlReport>true</skipXmlReport>
            </parameter>
          </configuration>
          <executions>
            <execution>
              <id>callers</id>
              <phase>verify</phase>
              <goals>
                <goal>cmp</goal>
              </goals>
              <configuration>
                <parameter>
                  <!-- To japicmp, an unlisted type is new. It would name such types in each failure, beside the real cause. -->
                  <overrideCompatibilityChangeParameters>
                    <overrideCompatibilityChangeParameter>
                      <compatibilityChange>METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE</compatibilityChange>
                      <binaryCompatible>true</binaryCompatible>
                      <sourceCompatible>true</sourceCompatible>
                    </overrideCompatibilityChangeParameter>
                  </overrideCompatibilityChangeParameters>
                </parameter>
              </configuration>
            </execution>
            <!-- Programs and plugins implement these, so a new method also needs a default. -->
            <execution>
              <id>implementers</id>
              <phase>verify</phase>
              <goals>
                <goal>cmp</goal>
              </goals>
              <configuration>
                <parameter>
                  <includes>
                    <include>dev.millrace.codes.CodeSection</include>
                    <include>dev.millrace.embedded.BatchHandler</include>
                    <include>dev.millrace.model.Probe</include>
                    <include>dev.millrace.table.TableView</include>
                    <include>dev.millrace.targets.Target</include>
                    <include>dev.millrace.targets.TargetType</include>
                    <include>dev.millrace.writer.TableTarget</include>
                    <include>dev.millrace.writer.TargetWithTables</include>
                    <include>dev.millrace.writer.storage.TableStorage</include>
                    <include>dev.millrace.writer.storage.UserTables</include>
                  </includes>
                  <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                </parameter>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Maven keeps deleted resources. In an updated checkout, these would name classes that no longer exist. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>obsolete-files</id>
            <inherited>false</inherited>
            <phase>initialize</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.basedir}/targets</directory>
                  <includes>
                    <include>*/target/classes/META-INF/services/dev.millrace.lab.DemoTargetType</include>
                  </includes>
                </fileset>
                <!-- Scripts and the manual find these two files by a pattern, which must not match another version too. -->
                <fileset>
                  <directory>${project.basedir}</directory>
                  <includes>
                    <include>bench/target/millrace-bench-*.jar</include>
                    <include>connect/target/millrace-connect-*.zip</include>
                  </includes>
                  <excludes>
                    <exclude>*/target/*-${project.version}.*</exclude>
                    <exclude>*/target/*-tests.jar</exclude>
                  </excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <!-- Other modules pass the same contract suites, and use the same fixtures. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skipIfEmpty>true</skipIfEmpty>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <skip>${first.tier.skip}</skip>
          <excludedGroups>${first.tier.excludes}</excludedGroups>
          <forkCount>${test.forks}</forkCount>
          <runOrder>${test.order}</runOrder>
          <forkedProcessTimeoutInSeconds>${test.fork.seconds}</forkedProcessTimeoutInSeconds>
          <excludedEnvironmentVariables>${test.hidden.variables}</excludedEnvironmentVariables>
          <properties>
            <configurationParameters>${test.junit.parameters}</configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Millrace builds with Maven 3.10 or newer: install it and run mvn again.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Millrace builds with JDK 25 or newer: install it, set JAVA_HOME to its folder, and run mvn again.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- .ci/run: the quick tests, and those with @GuardsData. -->
    <profile>
      <id>guards</id>
      <properties>
        <test.tier>guards</test.tier>
        <forks.alone>2</forks.alone>
        <first.tier.excludes>system &amp; !guards</first.tier.excludes>
      </properties>
    </profile>
    <!-- .ci/run rest: exactly the tests that the profile above leaves out. -->
    <profile>
      <id>rest</id>
      <properties>
        <test.tier>rest</test.tier>
        <mongod.preferred>8.0</mongod.preferred>
        <forks.beside>2</forks.beside>
        <forks.alone>4</forks.alone>
        <first.tier.excludes>!system | guards</first.tier.excludes>
      </properties>
    </profile>
    <!-- All but the quick tests. -->
    <profile>
      <id>system</id>
      <properties>
        <test.tier>system</test.tier>
        <mongod.preferred>8.0</mongod.preferred>
        <forks.beside>2</forks.beside>
        <forks.alone>4</forks.alone>
        <first.tier.skip>true</first.tier.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- All tiers in Surefire's JVMs, so that they share servers and warmed-up code. -->
    <profile>
      <id>all</id>
      <properties>
        <test.tier>all</test.tier>
        <mongod.preferred>8.0</mongod.preferred>
        <forks.beside>2</forks.beside>
        <forks.alone>4</forks.alone>
        <first.tier.excludes/>
      </properties>
    </profile>
    <!-- All tiers, with long and repeated runs. -->
    <profile>
      <id>full</id>
      <properties>
        <test.tier>full</test.tier>
        <forks.beside>2</forks.beside>
        <forks.alone>4</forks.alone>
        <first.tier.skip>false</first.tier.skip>
        <repetitions>run</repetitions>
        <mongod.preferred>8.0</mongod.preferred>
        <test.long.runs>-Dfull=true -Dchange.over=true -Dworkers.minutes=2 -Dsim.minutes=1</test.long.runs>
        <test.fork.seconds>7200</test.fork.seconds>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
          </plugin>
          <!-- Repeats the tests with @NeedsServers, of all tiers, on the other versions of MongoDB. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>mongodb-6.0</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>${other.mongodbs.skip}</skip>
                  <groups>servers</groups>
                  <excludedGroups combine.self="override"/>
                  <reportNameSuffix>mongodb-6.0</reportNameSuffix>
                  <systemPropertyVariables>
                    <mongod.version>6.0</mongod.version>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>mongodb-7.0</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>${other.mongodbs.skip}</skip>
                  <groups>servers</groups>
                  <excludedGroups combine.self="override"/>
                  <reportNameSuffix>mongodb-7.0</reportNameSuffix>
                  <systemPropertyVariables>
                    <mongod.version>7.0</mongod.version>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>mongodb-8.3</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>${other.mongodbs.skip}</skip>
                  <groups>servers</groups>
                  <excludedGroups combine.self="override"/>
                  <reportNameSuffix>mongodb-8.3</reportNameSuffix>
                  <systemPropertyVariables>
                    <mongod.version>8.3</mongod.version>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- -Dtest=NAME runs those tests whatever their tier, and no others, and shows what they print. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <first.tier.skip>false</first.tier.skip>
        <first.tier.excludes/>
        <repetitions>run</repetitions>
        <mongod.preferred>8.0</mongod.preferred>
        <skipITs>true</skipITs>
        <surefire.printSummary>true</surefire.printSummary>
        <forks.beside>2</forks.beside>
        <forks.alone>4</forks.alone>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>
    <!-- The launcher compiles no test. Maven still resolves the jars of tests, so they must exist, even if empty. -->
    <profile>
      <id>without-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <first.tier.skip>true</first.tier.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <configuration>
                  <skip>false</skip>
                  <skipIfEmpty>false</skipIfEmpty>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- What a contributor's code must pass, and a user need not wait for: warnings, Error Prone, NullAway and the
         format. library and writer add the check of their API. -->
    <profile>
      <id>checks</id>
      <properties>
        <!-- What a compiler warning is: an error. While trying things out: -Dwarnings=-g -->
        <warnings>-Werror</warnings>
        <error.prone>-Xplugin:ErrorProne -Xep:StringSplitter:OFF -Xep:EqualsGetClass:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:MissingSummary:OFF -Xep:InvalidInlineTag:OFF -Xep:MixedMutabilityReturnType:OFF</error.prone>
        <!-- Test files that are older than Error Prone's check of tests, and do not pass it. Add none. -->
        <unchecked.tests>CellReaderTest|JetStreamResumptionTest|RelatedTableCases</unchecked.tests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <!-- The newer API of javac ignores the first option, which .mvn/SharedProcessorLoader.java explains. -->
              <forceLegacyJavacApi>true</forceLegacyJavacApi>
              <compilerArgs>
                <arg>-XDprocloader=SharedProcessorLoader</arg>
                <arg>-Xlint:all,-processing,-serial,-classfile,-options,-path</arg>
                <arg>${warnings}</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>2.54.0</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>0.14.4</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${error.prone} -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.millrace -XepOpt:NullAway:JSpecifyMode=false -XepOpt:NullAway:HandleTestAssertionLibraries=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand,picocli.CommandLine.Spec,org.junit.jupiter.api.io.TempDir</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${error.prone} -XepCompilingTestOnlyCode -Xep:NullAway:OFF -XepExcludedPaths:.*/(${unchecked.tests})\.java</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <java>
                <googleJavaFormat>
                  <version>2.0.0</version>
                </googleJavaFormat>
              </java>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>verify</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
