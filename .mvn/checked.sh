# Sourced by ./try and .ci/run, in the project's folder.
. .mvn/find-jdk.sh

# Runs Maven with the profile `checks`, on a JDK that the checks support.
checked_mvn() {
  local checked=target/last-checked-build newer=() compiled loader status=0
  JAVA_HOME=$(find_jdk)
  export JAVA_HOME
  # Maven would not compile again what a build without the checks has compiled since, so they would never see it.
  [ ! -f "$checked" ] || newer=(-newer "$checked")
  find . -path '*/target/maven-status/*' -name createdFiles.lst ${newer[@]+"${newer[@]}"} | while read -r compiled; do
    rm -f "${compiled%/*}/inputFiles.lst"
  done
  loader=$(mktemp -d)
  "$JAVA_HOME/bin/javac" -d "$loader" .mvn/SharedProcessorLoader.java
  MAVEN_OPTS="-Xbootclasspath/a:$loader ${MAVEN_OPTS:-}" mvn -B -Pchecks "$@" || status=$?
  rm -r "$loader"
  mkdir -p target
  touch "$checked"
  return $status
}
