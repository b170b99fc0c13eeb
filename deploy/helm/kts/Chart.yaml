apiVersion: v2
name: kts
description: A Kafka-compatible cluster with KRaft controllers, metrics and a dashboard
type: application
version: 0.7.0
appVersion: 0.7.0
# A node's id is its pod's label apps.kubernetes.io/pod-index.
kubeVersion: '>=1.28.0-0'
