apiVersion: v2
name: kvorum
description: A self-healing cluster of Kvorum, a key-value store that is compatible with etcd
type: application
version: 1.1.0-SNAPSHOT
appVersion: 1.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
