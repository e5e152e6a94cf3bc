package dev.millrace.skips;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** What Surefire, Failsafe and {@code CpuMeter} have recorded in all modules. */
final class BuildResults {
  /** Deep enough for {@code targets/kafka/target/surefire-reports/TEST-….xml}. */
  private static final int REPORT_DEPTH = 5;

  final List<Skip> skips = new ArrayList<>();

  /** Each as {@code module: Class#method}. */
  final List<String> failures = new ArrayList<>();

  /** By {@code module: Class}. */
  final Map<String, Double> cpuSeconds = new TreeMap<>();

  int passed;

  /** Reports that are older than the start of this build do not count. */
  BuildResults(Path root, Instant start) throws IOException {
    try (Stream<Path> files =
        Files.find(
            root, REPORT_DEPTH, (file, it) -> !it.lastModifiedTime().toInstant().isBefore(start))) {
      for (Path file : files.sorted().toList()) {
        String path = root.relativize(file).toString();
        String module = path.replaceFirst("/target/.*", "");
        if (path.matches(".*/(surefire|failsafe)-reports/TEST-[^/]*\\.xml")) {
          addTests(module, file);
        } else if (path.contains("/target/cpu-reports/")) {
          cpuSeconds.put(
              module + ": " + file.getFileName(), Double.valueOf(Files.readString(file)));
        }
      }
    }
  }

  private void addTests(String module, Path report) throws IOException {
    NodeList tests = testsIn(report);
    for (int i = 0; i < tests.getLength(); i++) {
      Element test = (Element) tests.item(i);
      if (has(test, "failure") || has(test, "error")) {
        String testClass = test.getAttribute("classname").replaceFirst("^([a-z]+\\.)+", "");
        failures.add("%s: %s#%s".formatted(module, testClass, test.getAttribute("name")));
      } else if (has(test, "skipped")) {
        skips.add(Skip.of((Element) test.getElementsByTagName("skipped").item(0)));
      } else {
        passed++;
      }
    }
  }

  private static boolean has(Element test, String outcome) {
    return test.getElementsByTagName(outcome).getLength() > 0;
  }

  private static NodeList testsIn(Path report) throws IOException {
    try {
      return DocumentBuilderFactory.newInstance()
          .newDocumentBuilder()
          .parse(report.toFile())
          .getElementsByTagName("testcase");
    } catch (SAXException | ParserConfigurationException e) {
      throw new IOException("Cannot read " + report, e);
    }
  }
}
