# The navigation of the site, in the format of sphinx-external-toc. It must list every page.
root: README
subtrees:
  - caption: Start
    entries:
      - file: docs/concepts
      - file: docs/tour
      - file: docs/operating/install
        entries:
          - file: docs/operating/packages
          - file: docs/operating/services
          - file: docs/operating/platforms
      - file: docs/operating/production
      - file: docs/operating/migration
      - file: README.zh-CN.md
        title: Chinese (简体中文)
  - caption: Tasks
    entries:
      - file: docs/OPERATING
        title: Emergencies and all tasks
      - file: docs/operating/clusters
        entries:
          - file: docs/operating/zones
          - file: docs/operating/read-replicas
      - file: docs/operating/security
        entries:
          - file: docs/operating/identities
      - file: docs/operating/backup
        entries:
          - file: docs/operating/backup-s3
      - file: docs/operating/recovery
      - file: docs/operating/undo
      - file: docs/operating/self-healing
      - file: docs/operating/monitoring
      - file: docs/operating/troubleshooting
        entries:
          - file: docs/operating/doctor
          - file: docs/operating/du-and-top
      - file: docs/operating/console
      - file: docs/operating/fairness
      - file: docs/operating/quotas
      - file: docs/operating/export
      - file: docs/operating/kubernetes
        entries:
          - file: docs/operating/etcd-operator
      - file: docs/operating/kubernetes-store
      - file: docs/java/artifacts
        title: Java libraries
        entries:
          - file: docs/java/client
          - file: docs/java/embed
          - file: docs/java/junit
          - file: docs/java/coordination
          - file: docs/java/recipes
          - file: docs/java/spring
          - file: docs/java/spring-cloud
          - file: docs/java/grpc
          - file: docs/java/from-jetcd-and-curator
          - file: docs/java/spring-cloud-migration
          - file: examples/README
            entries:
              - glob: examples/*/README
  - caption: Reference
    entries:
      - file: docs/reference/flags
      - file: docs/operating/variables
      - file: docs/reference/etcdctl
      - file: docs/reference/etcdutl
      - file: docs/reference/metrics
      - file: docs/reference/spring-properties
      - file: site/javadoc
      - file: docs/operating/inspection
      - file: docs/backup-format
      - file: docs/operating/limits
      - file: docs/operating/differences
      - file: docs/guarantees
      - file: docs/PERFORMANCE
      - file: SECURITY
        title: Security policy
      - file: docs/glossary
      - file: CHANGELOG
  - caption: Internals
    entries:
      - file: ARCHITECTURE
      - file: docs/adr/README
        entries:
          - glob: docs/adr/0*
      - file: docs/SIMULATION
      - file: core/raft/RULES
        title: The rules of Raft
      - file: docs/BUGS
        title: Known bugs of etcd
      - file: CONTRIBUTING
        entries:
          - file: interop/README
          - file: bench/README
          - file: tests/released/README
          - file: interop/go/cases/testdata/README
