<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.millrace</groupId>
  <artifactId>millrace-parent</artifactId>
  <version>0.2.0-SNAPSHOT</version>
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
    <module>lab</module>
    <module>lab/tests</module>
    <module>core</module>
    <module>core/server-tests</module>
    <module>config</module>
    <module>targets/sql</module>
    <module>targets/crate</module>
    <module>targets/kafka</module>
    <module>targets/mongodb</module>
    <module>targets/nats</module>
    <module>targets/postgres</module>
    <module>targets/sqlite</module>
    <module>targets/stdout</module>
    <module>connect</module>
    <module>tools</module>
    <module>service</module>
    <module>service/tests</module>
    <module>bench</module>
    <module>examples</module>
  </modules>

  <properties>
    <maven.compiler.release>21</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Reproducible builds: every archive entry carries this time. -->
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <mongodb.version>5.14.0</mongodb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <kafka.version>4.4.0</kafka.version>
    <!-- -Dservers=skip leaves out the tests that need a real server; how many is printed. -->
    <servers>require</servers>
    <!-- What a compiler warning is: an error. While trying things out: -Dwarnings=-g -->
    <warnings>-Werror</warnings>
    <!-- Error Prone has these checks for libraries and annotations that no main source uses: they only take time. -->
    <unused.android>-Xep:AndroidInjectionBeforeSuper:OFF -Xep:BundleDeserializationCast:OFF -Xep:FragmentInjection:OFF -Xep:FragmentNotInstantiable:OFF -Xep:IsLoggableTagLength:OFF -Xep:MislabeledAndroidString:OFF -Xep:ParcelableCreator:OFF -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RobolectricShadowDirectlyOn:OFF -Xep:RxReturnValueIgnored:OFF -Xep:WakelockReleasedDangerously:OFF</unused.android>
    <unused.autovalue>-Xep:AutoValueBoxedValues:OFF -Xep:AutoValueBuilderDefaultsInConstructor:OFF -Xep:AutoValueConstructorOrderChecker:OFF -Xep:AutoValueFinalMethods:OFF -Xep:AutoValueImmutableFields:OFF -Xep:AutoValueSubclassLeaked:OFF -Xep:DoNotMockAutoValue:OFF</unused.autovalue>
    <unused.errorprone>-Xep:ASTHelpersSuggestions:OFF -Xep:BugPatternNaming:OFF -Xep:CompatibleWithAnnotationMisuse:OFF -Xep:CompileTimeConstant:OFF -Xep:ForOverride:OFF -Xep:FormatStringAnnotation:OFF -Xep:Immutable:OFF -Xep:IncompatibleArgumentType:OFF -Xep:IncompatibleModifiers:OFF -Xep:InjectOnBugCheckers:OFF -Xep:InlineMeInliner:OFF -Xep:InlineMeValidator:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MissingRefasterAnnotation:OFF -Xep:NonFinalCompileTimeConstant:OFF -Xep:PreferInstanceofOverGetKind:OFF -Xep:RequiredModifiers:OFF -Xep:RestrictedApi:OFF -Xep:TreeToString:OFF -Xep:TypeEquals:OFF -Xep:UnnecessaryMethodInvocationMatcher:OFF</unused.errorprone>
    <unused.flogger>-Xep:FloggerArgumentToString:OFF -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF -Xep:FloggerLogVarargs:OFF -Xep:FloggerPerWithoutRateLimit:OFF -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF</unused.flogger>
    <unused.guava>-Xep:AsyncCallableReturnsNull:OFF -Xep:AsyncFunctionReturnsNull:OFF -Xep:CacheLoaderNull:OFF -Xep:ExpensiveLenientFormatString:OFF -Xep:FutureTransformAsync:OFF -Xep:FuturesGetCheckedIllegalExceptionType:OFF -Xep:FuzzyEqualsShouldNotBeUsedInEqualsMethod:OFF -Xep:LenientFormatStringValidation:OFF -Xep:MultimapKeys:OFF -Xep:PreconditionsCheckNotNullRepeated:OFF -Xep:PreconditionsInvalidPlaceholder:OFF -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:ThrowIfUncheckedKnownUnchecked:OFF -Xep:UnnecessaryCopy:OFF</unused.guava>
    <unused.injection>-Xep:AssistedInjectAndInjectOnSameConstructor:OFF -Xep:CloseableProvides:OFF -Xep:DaggerProvidesNull:OFF -Xep:EmptySetMultibindingContributions:OFF -Xep:GuiceAssistedInjectScoping:OFF -Xep:GuiceAssistedParameters:OFF -Xep:GuiceInjectOnFinalField:OFF -Xep:GuiceNestedCombine:OFF -Xep:InjectOnConstructorOfAbstractClass:OFF -Xep:InjectOnMemberAndConstructor:OFF -Xep:InjectedConstructorAnnotations:OFF -Xep:JavaxInjectOnAbstractMethod:OFF -Xep:JavaxInjectOnFinalField:OFF -Xep:MisplacedScopeAnnotations:OFF -Xep:MoreThanOneInjectableConstructor:OFF -Xep:OverridesGuiceInjectableMethod:OFF -Xep:OverridesJavaxInjectableMethod:OFF -Xep:ProvidesMethodOutsideOfModule:OFF -Xep:QualifierOrScopeOnInjectMethod:OFF -Xep:UnnecessaryAssignment:OFF -Xep:UnnecessaryQualifier:OFF -Xep:UseBinds:OFF</unused.injection>
    <unused.joda>-Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF -Xep:JodaDurationWithMillis:OFF -Xep:JodaInstantWithMillis:OFF -Xep:JodaNewPeriod:OFF -Xep:JodaPlusMinusLong:OFF -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF -Xep:JodaWithDurationAddedLong:OFF</unused.joda>
    <unused.protobuf>-Xep:LiteByteStringUtf8:OFF -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF -Xep:MixedDescriptors:OFF -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:ProtoBuilderReturnValueIgnored:OFF -Xep:ProtoDurationGetSecondsGetNano:OFF -Xep:ProtoStringFieldReferenceEquality:OFF -Xep:ProtoTimestampGetSecondsGetNano:OFF -Xep:ProtoTruthMixedDescriptors:OFF -Xep:ProtocolBufferOrdinal:OFF -Xep:SetUnrecognized:OFF -Xep:WrongOneof:OFF</unused.protobuf>
    <unused.tests>-Xep:AssertEqualsArgumentOrderChecker:OFF -Xep:AssertSameIncompatible:OFF -Xep:AssertThrowsBlockToExpression:OFF -Xep:AssertThrowsMinimizer:OFF -Xep:AssertThrowsMultipleStatements:OFF -Xep:AssertionFailureIgnored:OFF -Xep:CatchFail:OFF -Xep:ChainedAssertionLosesContext:OFF -Xep:DirectInvocationOnMock:OFF -Xep:DoNotMock:OFF -Xep:DuplicateAssertion:OFF -Xep:ExtendingJUnitAssert:OFF -Xep:FloatingPointAssertionWithinEpsilon:OFF -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4ClassUsedInJUnit3:OFF -Xep:JUnit4EmptyMethods:OFF -Xep:JUnit4SetUpNotRun:OFF -Xep:JUnit4TearDownNotRun:OFF -Xep:JUnit4TestNotRun:OFF -Xep:JUnit4TestsNotRunWithinEnclosed:OFF -Xep:JUnitAmbiguousTestClass:OFF -Xep:JUnitAssertSameCheck:OFF -Xep:JUnitIncompatibleType:OFF -Xep:JUnitMethodInvoked:OFF -Xep:JUnitParameterMethodNotFound:OFF -Xep:MisformattedTestData:OFF -Xep:MissingFail:OFF -Xep:MissingTestCall:OFF -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF -Xep:MockitoUsage:OFF -Xep:ParametersButNotParameterized:OFF -Xep:PreferTestParameter:OFF -Xep:RuleNotRun:OFF -Xep:SelfAssertion:OFF -Xep:ShouldHaveEvenArgs:OFF -Xep:StaticMockMember:OFF -Xep:TestParametersNotInitialized:OFF -Xep:TheoryButNoTheories:OFF -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF -Xep:TruthGetOrDefault:OFF -Xep:TruthIncompatibleType:OFF -Xep:TryFailThrowable:OFF</unused.tests>
    <test.heap>768m</test.heap>
    <!-- Whether tests and their servers keep their files in memory, if there is plenty. -->
    <test.in.memory>true</test.in.memory>
    <test.temp.dirs>dev.millrace.testing.TempDirs</test.temp.dirs>
    <!-- Each loads all classes and starts servers of its own. .mvn/maven.config has Maven test four modules at once instead. -->
    <test.forks>1</test.forks>
    <!-- Flags for JVMs that end before compiling for speed pays; QuickJvm in lab explains them. -->
    <quick.jvm>${maven.multiModuleProjectDirectory}/.mvn/quick-jvm.options</quick.jvm>
    <!-- If the compiler runs as a process, its first run leaves the loaded classes there for the others. -->
    <javac.archive>${maven.multiModuleProjectDirectory}/lab/target/javac.jsa</javac.archive>
    <test.jvm.args>"-XX:VMOptionsFile=${quick.jvm}"</test.jvm.args>
    <!-- The same everywhere, and with this module's short classes last: no fork waits long for the other. -->
    <test.order>reversealphabetical</test.order>
  </properties>

  <dependencyManagement>
    <dependencies>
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
        <version>1.6.6</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>1.0.0</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>1.5.7-28</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>1.1.10.12</version>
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
        <version>2.26.2</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>3.54.1.0</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>42.7.14</version>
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
      <dependency>
        <groupId>io.javalin</groupId>
        <artifactId>javalin</artifactId>
        <version>7.2.3</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>1.17.2</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>4.7.7</version>
      </dependency>
      <dependency>
        <groupId>me.tongfei</groupId>
        <artifactId>progressbar</artifactId>
        <version>0.10.2</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>3.2.4</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-yaml</artifactId>
        <version>3.2.4</version>
      </dependency>
      <!-- The parser beneath Jackson's, which alone knows what an alias stands for. -->
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>3.0.1</version>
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
        <version>4.3.0</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>1.5.0</version>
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
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Finds any JDK of 21 or newer on this machine, also when Maven itself runs on 17. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[21,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.15.0</version>
        <configuration>
          <!-- It runs within Maven, with the flags of .mvn/jvm.config. Those with -J apply if Maven has an older JDK. -->
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-serial,-classfile,-options,-restricted</arg>
            <arg>${warnings}</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.millrace -XepOpt:NullAway:JSpecifyMode=false -XepOpt:NullAway:HandleTestAssertionLibraries=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand,picocli.CommandLine.Spec,org.junit.jupiter.api.io.TempDir -Xep:StringSplitter:OFF -Xep:EqualsGetClass:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:AddNullMarkedToPackageInfo:OFF -Xep:MissingSummary:OFF -Xep:InvalidInlineTag:OFF ${unused.android} ${unused.autovalue} ${unused.errorprone} ${unused.flogger} ${unused.guava} ${unused.injection} ${unused.joda} ${unused.protobuf} ${unused.tests}</arg>
            <arg>-J-XX:VMOptionsFile=${quick.jvm}</arg>
            <arg>-J-Xms256m</arg>
            <arg>-J-XX:+AutoCreateSharedArchive</arg>
            <arg>-J-XX:SharedArchiveFile=${javac.archive}</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>2.50.0</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>0.14.3</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <!-- Error Prone takes several times as long as the compiler, so it checks main source alone. -->
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <proc>none</proc>
              <annotationProcessorPaths combine.self="override"/>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-processing,-serial,-classfile,-options,-restricted</arg>
                <arg>${warnings}</arg>
                <arg>-J-XX:VMOptionsFile=${quick.jvm}</arg>
                <arg>-J-XX:SharedArchiveFile=${javac.archive}</arg>
                <arg>-J-Xms256m</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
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
        <version>3.6.1</version>
        <configuration>
          <forkCount>${test.forks}</forkCount>
          <runOrder>${test.order}</runOrder>
          <!-- With two cores the JDK's common pool has one thread: a task that waits would hold up all others for ever. -->
          <argLine>-Xmx${test.heap} ${test.jvm.args} -Djava.util.concurrent.ForkJoinPool.common.parallelism=16</argLine>
          <trimStackTrace>false</trimStackTrace>
          <!-- A test that waits for ever fails by name, with the stacks of all threads; the slowest takes a minute. -->
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default = 5 m
              junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
              junit.jupiter.execution.timeout.threaddump.enabled = true
              junit.jupiter.execution.timeout.mode = disabled_on_debug
              junit.jupiter.tempdir.factory.default = ${test.temp.dirs}
            </configurationParameters>
          </properties>
          <!-- For what no timeout of JUnit reaches, such as a static initializer. -->
          <forkedProcessTimeoutInSeconds>2400</forkedProcessTimeoutInSeconds>
          <systemPropertyVariables>
            <servers>${servers}</servers>
            <servers.small>true</servers.small>
            <test.in.memory>${test.in.memory}</test.in.memory>
          </systemPropertyVariables>
          <!-- Otherwise Python compiles the Singer programs at each start. -->
          <excludedEnvironmentVariables>PYTHONDONTWRITEBYTECODE</excludedEnvironmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.1,)</version>
                  <message>Millrace builds with Maven 3.8.1 or newer: install it and run mvn again.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Run Maven on JDK 17 or newer; the code itself is compiled by any JDK of 21 or newer found on this machine.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- google-java-format needs Maven itself on 21 or newer; ./format and .ci/run see to that. -->
    <profile>
      <id>format</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>3.11.0</version>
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
