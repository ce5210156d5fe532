//! Benchmarks decoding and applying commands that enqueue, accept and complete contacts.

mod load;

use std::time::Duration;

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use load::{DESIGN, Load, Size, TENFOLD, UNIQUE_AGENTS};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The number of contacts that one benchmark round runs through each half of the simulated centre
/// (one half has busy agents, the other idle agents). Each contact takes three commands: enqueue,
/// accept and complete.
const CONTACTS_PER_ROUND: usize = 500;

fn bench_commands(c: &mut Criterion, name: &str, size: Size) {
    let mut load = Load::new(size);
    let mut group = c.benchmark_group("decode and apply a command");
    group.throughput(Throughput::Elements(6 * CONTACTS_PER_ROUND as u64));
    group.bench_function(name, |b| {
        b.iter_custom(|rounds| {
            (0..rounds)
                .map(|_| load.run_round(CONTACTS_PER_ROUND))
                .fold(Duration::ZERO, |sum, time| sum + time)
        });
    });
    group.finish();
}

fn all(c: &mut Criterion) {
    bench_commands(c, "10,000 agents, 500 classes", DESIGN);
    bench_commands(c, "100,000 agents, 500 classes", TENFOLD);
    bench_commands(c, "10,000 agents, all unique", UNIQUE_AGENTS);
}

criterion_group!(benches, all);
criterion_main!(benches);
