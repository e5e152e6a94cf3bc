<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- One folder for plugin.path. -->
  <id>plugin</id>
  <formats>
    <format>zip</format>
  </formats>
  <baseDirectory>${project.build.finalName}</baseDirectory>
  <files>
    <file>
      <source>src/zip/README.md</source>
    </file>
    <file>
      <source>../LICENSE</source>
    </file>
    <file>
      <source>${project.build.directory}/notice/NOTICE</source>
    </file>
  </files>
  <fileSets>
    <!-- The pages keep their places, so that their links work. package/build copies the same files. -->
    <fileSet>
      <directory>${project.basedir}/..</directory>
      <outputDirectory>manual</outputDirectory>
      <includes>
        <include>*.md</include>
        <include>docs/**</include>
        <include>connect/README.md</include>
        <include>connect/docs/*</include>
        <include>*/DESIGN.md</include>
        <include>library/src/api/types.txt</include>
        <include>library/src/api/overview.html</include>
        <include>targets/*/*.md</include>
        <include>examples/*/pom.xml</include>
        <include>examples/*/src/**</include>
        <include>examples/src/test/java/com/**</include>
        <include>package/monitoring/*</include>
      </includes>
    </fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <excludes>
        <!-- The worker has its own, and sets up its log with it. -->
        <exclude>org.slf4j:slf4j-api</exclude>
      </excludes>
    </dependencySet>
  </dependencySets>
</assembly>
