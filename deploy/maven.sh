# The Maven commands that the test scripts share. Source this file from the root of the checkout.
# shellcheck shell=bash disable=SC2034 # those scripts use the variables

# Prints only warnings, errors and test results. The tests' own output is in target/*-reports.
log=-Dorg.slf4j.simpleLogger
maven=(mvn -B --no-transfer-progress "$log.defaultLogLevel=warn" "$log.log.org.apache.maven.plugin.surefire=info"
  "$log.log.org.apache.maven.plugin.failsafe=info" "-Djava.util.logging.config.file=$PWD/.mvn/logging.properties")

# Builds the tar and the tests, without the manual pages and the Debian packages. quick_build runs no test.
quick_package=(-T2 -Dquick -Dmaven.test.skip=false package)
quick_build=(-q -DskipTests "${quick_package[@]}")

# Runs further goals on an existing build. The jar goals only tell Maven where the modules are.
maven_on_build=("${maven[@]}" jar:jar jar:test-jar)

failsafe=(-Dfailsafe.failIfNoSpecifiedTests=false failsafe:integration-test failsafe:verify)
system_tests=(-pl deploy -am "${failsafe[@]}")

# For drills whose tests have their own namespaces, and spend much of their time waiting.
parallel=-Djunit.jupiter.execution.parallel
two_at_a_time=("$parallel.enabled=true" "$parallel.mode.default=concurrent" "$parallel.config.strategy=fixed"
  "$parallel.config.fixed.parallelism=2" "$parallel.config.fixed.max-pool-size=2")

# Failsafe would add the failures of an earlier run to the next one.
forget_system_test_results() {
  rm -f deploy/target/failsafe-reports/failsafe-summary.xml
}

# Opens the data of the oldest and the two newest levels only, so that the time does not grow with each release.
few_releases=-Dreleased.few=true

# deploy/test runs these system tests, and deploy/verify others.
basic_system_tests=ThreeNodesIT,ProtocolKeptIT
