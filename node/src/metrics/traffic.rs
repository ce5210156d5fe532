//! Command, connection and RPC metrics.

use std::fmt;

use super::page::Page;
use crate::rpc::Refusal;
use crate::submit::Origin;
use crate::{Load, Node, TokioRuntime};

pub(super) fn write(page: &mut Page<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    commands(page, node)?;
    calls(page, node)
}

fn commands(page: &mut Page<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    page.counters(
        "quorumcall_commands",
        "Commands that came in here and were answered. `from`: `client`; `peer`, passed \
         on by another node, which counts it as its client's; `node`, written by this \
         node as the leader. `outcome`: `committed`; `refused`; `unavailable`, not in \
         the log; `unknown`, may be in the log.",
        |out| {
            for origin in Origin::ALL {
                for (outcome, count) in node.commands().answers(origin) {
                    out.put([("from", origin.word()), ("outcome", outcome)], count)?;
                }
            }
            Ok(())
        },
    )?;
    page.histogram(
        "quorumcall_command_seconds",
        "Duration of the commands of clients that were carried out, from coming in at \
         this node to the answer.",
        &node.commands().latencies_us.read(),
        1e6,
    )?;
    let Load { commands, bytes, batches } = node.load();
    page.gauge(
        "quorumcall_inbox_commands",
        "Commands that wait for a batch; arrivals are refused at half of \
         `inbound_commands`.",
        Some(commands as u64),
    )?;
    page.gauge(
        "quorumcall_inbox_bytes",
        "Size of the commands that wait for a batch.",
        Some(bytes as u64),
    )?;
    page.gauge(
        "quorumcall_batches_in_flight",
        "Entries that this node has proposed and that are not applied yet.",
        Some(batches as u64),
    )?;
    page.histogram(
        "quorumcall_batch_commands",
        "Commands in each entry that this node has proposed.",
        &node.commands().batches.read(),
        1.0,
    )
}

fn calls(page: &mut Page<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    let rpc = node.rpc();
    page.gauge(
        "quorumcall_rpc_connections",
        "Open connections of clients and peers, at most 16,384.",
        Some(rpc.connections.get()),
    )?;
    page.counters(
        "quorumcall_rpc_connections_refused",
        "Connections that were not served. `reason`: `full`, also when 16 callers \
         without an identity were being answered; `handshake`, no TLS 1.3 with a \
         certificate of the cluster's authority in time; `stranger`, a certificate that \
         names nobody of this cluster; `dismissed`, a certificate of a removed node, or \
         a revoked one.",
        |out| {
            for why in Refusal::ALL {
                out.put([("reason", why.word())], rpc.refusals(why))?;
            }
            Ok(())
        },
    )?;
    page.counters(
        "quorumcall_rpc_requests",
        "Calls that are over, by gRPC status (`OK`, `PERMISSION_DENIED`, …; `CANCELLED` \
         also when the connection broke). Methods are those of the contract, and \
         `other` for all others.",
        |out| {
            for (name, method) in rpc.methods() {
                // A series should exist before its first event, but all statuses would yield a
                // thousand series, so only `OK` is pre-created.
                let told = method.ended().filter(|(status, count)| *count > 0 || *status == "OK");
                for (status, count) in told {
                    out.put([("method", name), ("status", status)], count)?;
                }
            }
            Ok(())
        },
    )?;
    page.gauges(
        "quorumcall_rpc_requests_in_flight",
        "Calls that are not over; a session of an agent, an ingress or a watch is one.",
        |out| {
            for (name, method) in rpc.methods() {
                out.put([("method", name)], method.in_flight.get())?;
            }
            Ok(())
        },
    )
}
