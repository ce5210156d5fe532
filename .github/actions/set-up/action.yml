name: Set up tools
description: Installs the package managers that .ci/install needs, and restores its cache.

inputs:
  areas:
    description: The arguments of .ci/install.
    required: true

runs:
  using: composite
  steps:
    # The web app's tests need a newer Node.js than Debian 12 has.
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - uses: actions/cache@v4
      with:
        path: ~/.cache/quorumcall
        key: tools-${{ inputs.areas }}-${{ hashFiles('.ci/install', 'docs/pictures/terminal/requirements.txt', 'quorumcall/tests/speech/*') }}
