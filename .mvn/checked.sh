# Sourced by ./try and .ci/run, in the project's folder.
. .mvn/find-jdk.sh

# Runs Maven with the profile `checks`, on a JDK that the checks support.
checked_mvn() {
  local checked=target/last-checked-build newer=() compiled status=0
  JAVA_HOME=$(find_jdk)
  export JAVA_HOME
  # Maven would not compile again what a build without the checks has compiled since, so they would never see it.
  [ ! -f "$checked" ] || newer=(-newer "$checked")
  find . -path '*/target/maven-status/*' -name createdFiles.lst ${newer[@]+"${newer[@]}"} | while read -r compiled; do
    rm -f "${compiled%/*}/inputFiles.lst"
  done
  mvn -B -Pchecks "$@" || status=$?
  mkdir -p target
  touch "$checked"
  return $status
}
