---
# Installs, reconfigures or upgrades a cluster, one host at a time. See docs/install/ansible.md.
- name: Deploy the nodes
  hosts: quorumcall_nodes
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  roles:
    - role: quorumcall
      quorumcall_component: node

- name: Deploy the gateways
  hosts: quorumcall_gateways
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  roles:
    - role: quorumcall
      quorumcall_component: gateway
