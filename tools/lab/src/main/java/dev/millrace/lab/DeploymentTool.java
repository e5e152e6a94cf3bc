package dev.millrace.lab;

/** The programs that test the Helm chart; see {@link Binaries#tool}. */
public enum DeploymentTool {
  HELM("helm"),
  ETCD("etcd"),
  API_SERVER("kube-apiserver"),
  CONTROLLER_MANAGER("kube-controller-manager"),
  BUBBLEWRAP("bwrap");

  private final String program;

  DeploymentTool(String program) {
    this.program = program;
  }

  String program() {
    return program;
  }

  CondaPackage source() {
    return switch (this) {
      case HELM -> new CondaPackage("kubernetes-helm", "Helm", "4.2.0", "h519d9b9_0");
      case ETCD -> new CondaPackage("etcd", "etcd", "3.4.16", "ha8f183a_0");
      case API_SERVER, CONTROLLER_MANAGER ->
          new CondaPackage("kubernetes-server", "Kubernetes", "1.34.3", "h6950dcc_0");
      case BUBBLEWRAP -> new CondaPackage("bubblewrap", "Bubblewrap", "0.11.1", "h008f793_0");
    };
  }
}
