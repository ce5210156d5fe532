---
argument_specs:
  main:
    short_description: Install, reconfigure or upgrade a Quorumcall node or gateway
    options:
      quorumcall_component:
        description: Service to deploy on the host.
        choices: [node, gateway]
      quorumcall_package:
        description: Debian package, on the control node.
        type: path
        required: true
      quorumcall_site:
        description: Id of the host's site.
        required: true
      quorumcall_cli:
        description: The quorumcall binary on the control node.
      quorumcall_identity:
        description: An admin's identity file on the control node. Bootstrap creates it.
        type: path
      quorumcall_wait_seconds:
        description: Time limit of each wait for a healthy cluster or a ready gateway, up to 3600.
        type: int
      quorumcall_bootstrap_host:
        description: Host that creates the cluster. Pass it with --extra-vars, on the first run only.
      quorumcall_replace_host:
        description: Host that has lost its disk, and may replace the node with its address.
      quorumcall_cluster_name:
        description: Display name of the cluster, used at bootstrap.
      quorumcall_profile:
        description: Timing profile, used at bootstrap and by a restore.
        choices: [city, metro, wan]
      quorumcall_centre_file:
        description: A centre.toml on the control node, applied after the last node.
      quorumcall_restore_host:
        description: Host that restores the cluster from a backup. Pass it with --extra-vars, for that run only.
      quorumcall_restore_source:
        description: The backups to restore, as an s3:// URL or a path on that host.
      quorumcall_recovery_key_file:
        description: File with the recovery key or the backup's passphrase, on the control node.
      quorumcall_restore_environment:
        description: Further environment variables of the restore, such as AWS_ACCESS_KEY_ID.
        type: dict
      quorumcall_restore_options:
        description: Further options of `quorumcall node restore`.
        type: list
        elements: str
      quorumcall_node_role:
        description: Role with which the node joins.
        choices: [voter, learner, witness]
      quorumcall_node_listen:
        description: Listen address with which the node joins.
      quorumcall_node_address:
        description: Advertised address with which the node joins.
      quorumcall_node_environment:
        description: Environment variables of the node, which override node.toml.
        type: dict
      quorumcall_gateway_principal:
        description: Principal of the gateway, which must have the role gateway.
      quorumcall_gateway_config:
        description: Content of gateway.toml, without identity, site and the metrics table.
      quorumcall_gateway_files:
        description: Files on the control node to install beside gateway.toml, such as the HTTPS certificate and key.
        type: list
        elements: path
      quorumcall_gateway_metrics:
        description: Listen address for the gateway's metrics and probes.
      quorumcall_gateway_environment:
        description: Environment variables of the gateway.
        type: dict
