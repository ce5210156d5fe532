//! The files of the automatic trunks between sites.
//!
//! They are separate from the main dial plan and templates, which users edit and an upgrade then keeps.

use crate::samples::Sample;

/// The dial plan comes first, so that an interrupted run leaves no endpoint without its context.
pub(crate) const FILES: [Sample; 2] = [
    Sample {
        name: "extensions-quorumcall-sites.conf",
        text: include_str!("../../../deploy/asterisk/extensions-quorumcall-sites.conf"),
        main_file: "extensions.conf",
        custom_file: "extensions_custom.conf",
    },
    Sample {
        name: "pjsip-quorumcall-sites.conf",
        text: include_str!("../../../deploy/asterisk/pjsip-quorumcall-sites.conf"),
        main_file: "pjsip.conf",
        custom_file: "pjsip_custom.conf",
    },
];
/// The channel variable that `ari-quorumcall.conf` must list.
pub(crate) const SITE_VARIABLE: &str = "QC_PEER_SITE";
