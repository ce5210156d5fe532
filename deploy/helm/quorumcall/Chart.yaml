apiVersion: v2
name: quorumcall
description: One site of a Quorumcall contact centre, with its nodes, gateways and backups
type: application
version: 0.2.0
appVersion: 0.2.0
# The gateway's preStop hook uses the sleep action.
kubeVersion: ">=1.30.0-0"
