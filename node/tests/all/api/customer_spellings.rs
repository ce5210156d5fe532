//! One customer is found and erased under every spelling of their number or address.

use acd::channel::Channel;
use acd::command::{ConfigCommand, ContactCommand, Enqueue, Put};
use acd::config::{NumberPlan, WholeSettings};
use acd::ids::{ContactId, QueueId};
use acd::text::Attributes;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::centre::*;
use crate::common::*;

fn from_attribute(number: &str) -> Attributes {
    Attributes::default().with_prepended("from", number).unwrap()
}

/// Enqueues a call through the unary API, and ends it.
async fn call_from(centre: &TestCentre, id: &str, number: &str) {
    let attributes = from_attribute(number).as_bytes().to_vec().into();
    let call = stored::Enqueue { attributes, ..call(id, "billing") };
    retry_until_committed(async || centre.contacts(2, "edge").enqueue(call.clone()).await).await;
    centre.hang_up(id).await;
}

/// Returns the `from` attributes of the closed contacts of a customer, or of all customers.
async fn recorded_from_attributes(centre: &TestCentre, customer: Option<&str>) -> Vec<String> {
    let customer = customer.map(str::to_owned);
    let request = api::ListRecordsRequest { linearizable: true, customer, ..Default::default() };
    let found =
        with_retry(async || centre.reads(3, "vera").list_records(request.clone()).await).await;
    let records = found.contacts.into_iter().map(|contact| contact.record.unwrap());
    records
        .map(|record| Attributes::new(&record.attributes).unwrap().value("from").unwrap())
        .collect()
}

async fn erase(centre: &TestCentre, customer: &str) {
    let (request, customer) = (Some(request()), customer.to_owned());
    let erase = api::EraseCustomerRequest { request, reason: None, customer };
    retry_until_committed(async || {
        centre.administration(1, ADMIN).erase_customer(erase.clone()).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn address_erasure_ignores_case() {
    let centre = TestCentre::open("").await;
    let spellings = ["Андрій@Приклад.укр", "андріи\u{306}@приклад.укр"];
    call_from(&centre, "c-1", spellings[0]).await;
    call_from(&centre, "c-2", spellings[1]).await;
    call_from(&centre, "c-3", "андріи@приклад.укр").await;
    assert_eq!(recorded_from_attributes(&centre, Some("андрій@приклад.укр")).await, spellings);
    erase(&centre, "АНДРІЙ@ПРИКЛАД.УКР").await;
    assert_eq!(recorded_from_attributes(&centre, None).await, ["андріи@приклад.укр"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn numbers_are_completed_by_the_node_and_erased_with_their_old_spelling() {
    const MUNICH: &str = "+498921800";
    const AT_LEVEL_4: &str = "+493008921800";
    let plan = NumberPlan { area: "30".into(), local_digits: 8, ..NumberPlan::new("49") };
    i18n::numbers::preload_metadata();
    let centre = TestCentre::open("").await;
    let mut settings = WholeSettings::default();
    settings.options.numbers = Some(plan);
    centre.configure(ConfigCommand::Put(Put::new(settings))).await;

    call_from(&centre, "c-1", AT_LEVEL_4).await;
    call_from(&centre, "c-2", "089 2180-0").await;
    let (id, queue) = (ContactId::new("c-3").unwrap(), QueueId::new("billing").unwrap());
    let streamed = Enqueue {
        attributes: from_attribute("08921800"),
        ..Enqueue::new(id, queue, Channel::Voice)
    };
    centre.submit(1, "edge", ContactCommand::Enqueue(streamed)).await;
    centre.hang_up("c-3").await;
    call_from(&centre, "c-4", "12345678").await;

    for spelling in [MUNICH, "089 2180-0"] {
        assert_eq!(
            recorded_from_attributes(&centre, Some(spelling)).await,
            [AT_LEVEL_4, MUNICH, MUNICH],
            "{spelling}"
        );
    }
    erase(&centre, MUNICH).await;
    assert_eq!(recorded_from_attributes(&centre, None).await, ["+493012345678"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_address_is_found_and_erased_with_its_domain_in_unicode_or_punycode() {
    let centre = TestCentre::open("").await;
    let spellings = ["Anna@Bücher.example", "anna@xn--bcher-kva.example"];
    for (round, asked) in spellings.into_iter().enumerate() {
        for (n, address) in spellings.into_iter().enumerate() {
            call_from(&centre, &format!("c-{round}-{n}"), address).await;
        }
        assert_eq!(recorded_from_attributes(&centre, Some(asked)).await, spellings, "{asked}");
        erase(&centre, asked).await;
        assert_eq!(recorded_from_attributes(&centre, None).await, [""; 0], "{asked}");
    }
}

/// Runs `test` on a single thread of a new process, which has not loaded the numbering metadata.
fn in_new_process<F: AsyncFnOnce()>(test: F) {
    const IN_CHILD_ENV: &str = "QUORUMCALL_TEST_NEW_PROCESS";
    if std::env::var_os(IN_CHILD_ENV).is_some() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        return runtime.unwrap().block_on(test());
    }
    let mut child = std::process::Command::new(std::env::current_exe().unwrap());
    test_support::rerun_test::<F>(child.env(IN_CHILD_ENV, "1"));
}

/// Returns the user CPU time of `/proc/{task}` in clock ticks, which other load does not affect.
fn cpu_ticks(task: &str) -> i64 {
    let stat = std::fs::read_to_string(format!("/proc/{task}/stat")).unwrap();
    stat.rsplit_once(") ").unwrap().1.split(' ').nth(11).unwrap().parse().unwrap()
}

#[test]
fn erasure_loads_the_numbering_metadata_off_the_runtime() {
    in_new_process(async || {
        let centre = TestCentre::open("").await;
        let mut settings = WholeSettings::default();
        settings.options.numbers = Some(NumberPlan::new("49"));
        centre.configure(ConfigCommand::Put(Put::new(settings))).await;

        let other_threads = || cpu_ticks("self") - cpu_ticks("thread-self");
        let (before, mut longest_stall, mut is_done) = (other_threads(), 0, false);
        let mut erasure = std::pin::pin!(erase(&centre, "089 2180-0"));
        while !is_done {
            let (start, step) = (cpu_ticks("thread-self"), std::time::Duration::from_millis(5));
            is_done = tokio::time::timeout(step, &mut erasure).await.is_ok();
            longest_stall = longest_stall.max(cpu_ticks("thread-self") - start);
        }
        let offloaded = other_threads() - before;
        println!("longest stall: {longest_stall} ticks; other threads: {offloaded} ticks");
        assert!(longest_stall < offloaded);
    });
}
