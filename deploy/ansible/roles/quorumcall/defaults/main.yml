---
# meta/argument_specs.yml describes each variable.
quorumcall_component: node
quorumcall_cli: quorumcall
quorumcall_identity: "{{ inventory_dir }}/operator.identity"
quorumcall_wait_seconds: 600

quorumcall_bootstrap_host: ""
quorumcall_replace_host: ""
quorumcall_cluster_name: Quorumcall
quorumcall_profile: metro
quorumcall_centre_file: ""

quorumcall_restore_host: ""
quorumcall_restore_source: ""
quorumcall_recovery_key_file: ""
quorumcall_restore_environment: {}
quorumcall_restore_options: []

quorumcall_node_role: voter
quorumcall_node_listen: 0.0.0.0:7400
quorumcall_node_address: "{{ inventory_hostname }}:7400"
quorumcall_node_environment: {}

quorumcall_gateway_principal: web-{{ quorumcall_site }}
quorumcall_gateway_config: ""
quorumcall_gateway_files: []
quorumcall_gateway_metrics: 127.0.0.1:9465
quorumcall_gateway_environment: {}
