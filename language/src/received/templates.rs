//! Templates of messages that arrive without a code or separate values, grouped by origin. Messages
//! without values are looked up directly.

/// All templates except those of rejections and alarms, which are in `acd`. The first match wins,
/// so a longer template must precede any template that would capture part of it as a value.
pub(super) const ALL: [&[&str]; 7] = [
    LEGACY_TEMPLATES,
    REJECTION_PHRASES,
    DRILL_TEMPLATES,
    NODE_TEMPLATES,
    CLIENT_TEMPLATES,
    SYSTEM_TEMPLATES,
    STORAGE_TEMPLATES,
];

/// Phrases that occur as values of rejections, such as `queue billing`.
const REJECTION_PHRASES: &[&str] = &[
    "there is no {file}: the folder is empty, wiped, or not mounted",
    "there is no entry {expected}; the next one is {found}",
    "there is no {path} here",
    // This is also a rejection, but must precede the one that accepts any state in this position.
    "contact {contact} is over. If this repeats a request, all is done; if the customer wants something again, put that in \
     under another id",
    "queue {queue}",
    "agent {agent}",
    "contact {contact}",
    "principal {principal}",
    "node {node}",
    "{count} contacts",
    "calls that {site} may be serving alone",
    "{text} is no SSH key of a kind that is safe",
    "{name} is missing",
    "{name} is missing or unknown to this version",
    "{name} is {value}, which is unknown to this version",
    "item {item}: {what}",
    "format version {version}; this program knows version {known}",
];

/// Drill results, as stored in their records, and descriptions of a cluster's fault tolerance.
const DRILL_TEMPLATES: &[&str] = &[
    // Why a drill did not go as expected.
    "aborted by {by}: {why}",
    "nobody noticed that {site} was cut off",
    "{site} came back before it counted as lost",
    "{site} is back and not in service: it returns by hand, or was still held when the account was \
     closed (`quorumcall site return {id}`)",
    "{site} was not back when the account was closed",
    "{count} contacts lost their front end meanwhile, in whichever city, and did not get it back",
    "{count} conversations lost their agent or front end meanwhile, in whichever city",
    "OPERATIONS WERE LOST: node {node} had acknowledged entry {index} of the log, and the cluster \
     has another one there",
    "whether the cluster has what node {node} had acknowledged last could not be told",
    "{count} nodes of {site} did not say what they had acknowledged last",
    "{count} contacts of {site} lost their agent or front end for good",
    "{site} did not serve its own callers meanwhile",
    "{site} has not handed back all that it did alone",
    // Why a drill was aborted.
    "in {queue} somebody has been waiting for {wait} s, {most} s are allowed",
    "{answered} of {offered} were answered in target, {percent} % are demanded",
    "the quorum is at risk: voter {node} does not answer",
    "another city is not in service: {site} is {state}",
    "drill {drill} goes on: this node is lost on purpose, for another {seconds} s at most; ask one \
     of another city",
    // Fault tolerance of a cluster.
    "all voters are at {site}: when it is lost, nothing goes on until it is back. Voters at three \
     places make the loss of any one survivable; a witness will do at one of them",
    "automatic failover between {a} and {b} is impossible: whichever of them is left cannot tell a \
     lost city from a broken line, and both must not decide. It needs a third place; a witness \
     will do, a small machine without agents",
    "without {site} there is no majority: nothing goes on until it is back",
];

/// Responses from nodes.
const NODE_TEMPLATES: &[&str] = &[
    // Why a node cannot become leader.
    "node {node} has no vote",
    "node {node} does not answer",
    "the clock of node {node} is wrong, or not known",
    "node {node} is {count} entries behind",
    "node {node} is at {site}, which is {state}",
    "node {node} is at no site yet",
    // Why a node does not start an island.
    "{site} would serve nobody: `island` is not set for it",
    "{by} has ended the last island, and no majority was heard since",
    "node {node} has an island already",
    // Why an upgrade cannot be finalised.
    "no program here knows version {version} of the rules",
    "version {version} of the rules waits for: {why}",
    "node {node} ({site}) was not heard of yet",
    "node {node} ({site}) was not heard of for {seconds} s",
    "node {node} ({site}) knows version {version}",
    "node {node} ({site}) runs {program}, which knows version {version}",
    // Why a command was not, or may not have been, applied.
    "nothing was done: {why}",
    "the customer is erased only in part: {why}",
    "no answer in {within}",
    "the way to the leader broke: {why}",
    "{address} cannot be reached: {error}",
    "the connection to {address} is lost: {error}",
    "a command has at most {max} bytes",
    "carried out, with a reply that {what}",
    // A node that is shutting down, lagging or overloaded.
    "this node tells {max} boards already; ask another one",
    "{max} streams wait to be opened on this node; try another, or again in some seconds",
    // Authentication and authorisation failures.
    "{why}, or this node has not heard of it yet",
    "node {node} was removed from the cluster",
    "{path} takes {roles}; {principal} has {what}",
    "one of the roles {roles}",
    "the role {roles}",
    "{path} is for nodes; {principal} is not a node",
    "{path} is of the whole centre; {principal} is limited to a part of it",
    "the certificate {serial} of {principal} is not good: it was revoked",
    "the certificate {serial} of {principal} is not good: somebody of this name was removed; `quorumcall \
     identity issue` makes a new one",
    "the SSH certificate of {principal} is from before this name was revoked or removed",
    "the {kind} of {principal} is not good: it was revoked or has expired",
    "{principal} was revoked",
    "{principal} may not speak for {owner}",
    "this node knows no {principal} yet; ask another node, or try again",
    "{name} is nobody here",
    "the cluster goes by version {version} of the rules, and the node knows them up to {known}: \
     install the cluster's program",
    "the token is for another cluster than {cluster}",
    // Members, certificates and backups.
    "its signing request: {error}",
    "node {node} does not keep the authority's key; ask one that votes, or save without it if no \
     node has it",
    "{count} backups are being sent by this node",
    "it has {bytes} bytes",
    "records are missing or damaged at every node; according to the rest, {what}",
    "records are missing or damaged at this node, and recordings that only they name would be kept; \
     ask {text} instead",
    // Settings files.
    "it has more than {bytes} bytes",
    // Records and reports.
    "the records of this node cannot be read: {error}",
    "a customer's number or id has 1 to {max} bytes",
    "a customer's number or id has at most {max} bytes",
    "a text that is looked for has at most {max} bytes",
    "a report is of {days} days at most",
    "a report is compared with 1 to {days} days before",
    "this has more than {rows} rows: ask for longer intervals",
    "a customer comes again within 1 to {days} days",
    "more than {rows} customers came within so many days: ask for fewer days",
    "records of contacts are kept for {days} days, and who came again is only in them: ask for a \
     later time",
    "the time zone of the reporting days cannot be read: {error}",
    "\"{text}\" is no time zone: write an IANA name, such as \"Europe/Kyiv\"",
    // Why a node has stopped.
    "this node's state differs from the majority's since the checkpoint at log index {index} (own \
     hash {hash}): it stops before it does harm. Keep its data folder for an analysis, and join \
     the node anew with an empty one",
    "the cluster goes by version {version} of the rules, this program knows version {known}: \
     install the newer program on this node and start it again; it goes on from here",
    "the log gave entry {index} where entry {expected} should be: it has lost something. Keep its \
     data folder for an analysis, and join the node anew with an empty one",
    "{what} has ended although the node goes on: this is a bug. Start the node again",
    "log entry {index} cannot be read: {why}. Install the program that wrote it",
];

/// Client errors about nodes and local files.
const CLIENT_TEMPLATES: &[&str] = &[
    // Calls to a cluster.
    "{text} is no HOST:PORT",
    "the identity cannot be used: {why}",
    "no node answered within {within}: {why}",
    "the outcome is not known: {why}",
    "{endpoint} stopped sending",
    "the clock of this machine is {seconds} s {kind} the cluster's",
    "the node on this machine does not answer at {file}: {error}",
    // Identities.
    "others than its owner may read it (mode {mode})",
    "{file} cannot be written: {error}",
    "{file} is there already",
    "{file} is of another certificate that was asked for and not got",
    "the certificate that came {what}",
    // Backups.
    "it is of version {version} of the format; this program knows version {known}",
    "it is damaged at byte {at}: {what}",
    "it is cut short after {bytes} bytes",
    "line {line}",
];

/// A node's storage errors, which appear in responses, logs and the output of `node check`.
const STORAGE_TEMPLATES: &[&str] = &[
    // The data directory.
    "cannot {kind} {file}: {error}",
    "versions {first} to {last}",
    "version {only}",
    "the log in {file} refused to {text}: {what}",
    "the cluster goes by version {version} of the rules, this program knows version {known}",
    "the snapshot received as {file} is refused: {what}",
    "records of the log entries {from} to {to} cannot be written to {file}, which is covered up to \
     {covered}",
    "the index in {file} failed: {what}",
    "this node is indexing its records, {segments} files are left",
    // Corruption.
    "there must be the entries {first} to {last}, there are {from} to {to}; a file of the log is \
     missing",
    "it was durable up to byte {marked}; what came after is gone",
    "it has {bytes} bytes behind its head, must have {length}",
    // Files that belong to another node or cluster.
    "it says cluster {cluster}, node.identity {other}",
    "it says node {node}, node.toml {other}",
    "it says site {site}, node.toml {other}",
    "it says node {node} at {site}, node.toml node {other} at {another}",
    "it is of another disk of node {node} than {file} names",
    "it is of node {node} of cluster {cluster}, node.identity is {principal}'s of cluster {other}",
    "authority.pem is of cluster {cluster}",
    // Other findings of `check`.
    "at entry {index}: {why}",
    "the log is purged beyond what the snapshots have: they end at {what}",
    "entry {index}",
    "the snapshot ends at entry {end}, the records of entries {from} to {to} are not here",
    "it is good for {count} more days",
    // Templates that start with a placeholder. It can match any text, so longer templates must come
    // first.
    "{file} was written by a newer program, version {version}; this one knows {what}",
    "{file} was written by an older program, version {version}; this one knows {what}",
    "{file} is there already: the folder belongs to a node",
    "{file} is damaged: {what}",
    "{file} is of another node: {what}",
    "{file} is damaged at byte {at}: {what}",
    "{file} does not belong to the log",
    "{file} is locked by another process",
    "{file} has no records of the log entries {from} to {to}",
    "{what} is no place to go on from",
];

/// Messages from libraries and the OS. These are not in our sources, so those without values are
/// listed too.
const SYSTEM_TEMPLATES: &[&str] = &[
    "transport error",
    "tcp connect error",
    "dns error",
    "client error (Connect)",
    "client error (SendRequest)",
    "connection error",
    "Timeout expired",
    "deadline has elapsed",
    "Connection refused (os error {code})",
    "Connection reset by peer (os error {code})",
    "Connection timed out (os error {code})",
    "No route to host (os error {code})",
    "Network is unreachable (os error {code})",
    "Broken pipe (os error {code})",
    "Address already in use (os error {code})",
    "Cannot assign requested address (os error {code})",
    "failed to lookup address information",
    "Name or service not known",
    "No such file or directory (os error {code})",
    "Permission denied (os error {code})",
    "No space left on device (os error {code})",
    "Read-only file system (os error {code})",
    "invalid digit found in string",
    "cannot parse integer from empty string",
    "number too large to fit in target type",
    "invalid IP address syntax",
    "{value} is not in {min}..={max}",
    "{value} is not in {min}..18446744073709551615",
    "to pass '{value}' as a value, use '{text}'",
    "'{text}' exists",
    "subcommand '{name}' exists; to use it, remove the '--' before it",
];

/// Alarm texts in the events and states of earlier releases.
const LEGACY_TEMPLATES: &[&str] = &[
    "{site} is lost: no offers there, its agents are unreachable",
    "no node of {site} answers: its agents get no new offers",
];
