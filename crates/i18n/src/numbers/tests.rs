use acd::Centre;
use acd::command::{ClusterCommand, Put, Submission};
use acd::config::WholeSettings;
use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use acd::time::LogTime;

use super::*;

fn local(country: &str, area: &str, local_digits: u8) -> NumberPlan {
    NumberPlan { area: area.into(), local_digits, ..NumberPlan::new(country) }
}

fn berlin() -> NumberPlan {
    local("49", "30", 8)
}

fn sydney() -> NumberPlan {
    NumberPlan { international: "0011".into(), ..NumberPlan::new("61") }
}

#[test]
fn numbers_are_completed_by_the_rules_of_their_country() {
    let country = NumberPlan::new;
    for (plan, written, full) in [
        (berlin(), "089 2180-0", "+498921800"),
        (berlin(), "12345678", "+493012345678"),
        (berlin(), "0171 2345678", "+491712345678"),
        (sydney(), "0011 44 20 7946 0958", "+442079460958"),
        (sydney(), "tel:0011442079460958", "+442079460958"),
        (sydney(), "0044 20 7946 0958", "+442079460958"),
        (country("61"), "0011 44 (0)20 7946 0958", "+442079460958"),
        (country("852"), "001 44 20 7946 0958", "+442079460958"),
        (country("1"), "011 44 20 7946 0958", "+442079460958"),
        (country("1"), "(201) 555-0123", "+12015550123"),
        (country("39"), "02 1234 5678", "+390212345678"),
        (country("39"), "312 345 6789", "+393123456789"),
        (country("55"), "0 21 11 96123-4567", "+5511961234567"),
        (country("54"), "011 15-2345-6789", "+5491123456789"),
        (country("375"), "8 029 491-19-11", "+375294911911"),
        (country("7"), "8 800 123-45-67", "+78001234567"),
        (country("250"), "250 123 456", "+250250123456"),
        (country("86"), "13123456789", "+8613123456789"),
        (country("380"), "+380 044 234 56 78", "+380442345678"),
        (country("380"), "０４４ ２３４ ５６ ７８", "+380442345678"),
        // A plan that an earlier release accepted.
        (local("380", "044", 7), "2345678", "+380442345678"),
        // Unassigned ranges and unknown countries follow the configured prefixes.
        (local("380", "32", 6), "61-23-45", "+38032612345"),
        (country("999"), "012345678", "+99912345678"),
        (NumberPlan { national: "90".into(), ..country("380") }, "90442345678", "+380442345678"),
    ] {
        assert_eq!(to_e164(&plan, written, NumberSource::Text).as_deref(), Some(full), "{written}");
    }
}

#[test]
fn ids_extensions_and_addresses_are_not_completed() {
    for plan in [berlin(), NumberPlan::new("1"), NumberPlan::new("48")] {
        for other in [
            "201",
            "",
            "+",
            "+12",
            "anna@example.com",
            "120.255.50.100",
            "0000000000",
            "+493012345678",
        ] {
            assert_eq!(to_e164(&plan, other, NumberSource::Telephone), None, "{other}");
        }
    }
    let poland = NumberPlan::new("48");
    assert_eq!(to_e164(&poland, "512345678", NumberSource::Text), None);
    assert_eq!(to_e164(&poland, "512345678", NumberSource::Telephone).unwrap(), "+48512345678");
    assert_eq!(to_e164(&berlin(), "2180012", NumberSource::Telephone), None);
}

#[test]
fn random_input_gives_a_stable_e164_number_or_nothing() {
    let mut seed = 55_u64;
    let mut below = |bound: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) as usize % bound
    };
    let signs: Vec<char> = "00001123456789900+ (-７й".chars().collect();
    let plans = [berlin(), sydney(), NumberPlan::new("55"), NumberPlan::new("54")];
    for _ in 0..1_000 {
        // Half of the texts have digits only.
        let kinds = if below(2) == 0 { 17 } else { signs.len() };
        let text: String = (0..below(24)).map(|_| signs[below(kinds)]).collect();
        let plan = &plans[below(plans.len())];
        if let Some(full) = to_e164(plan, &text, NumberSource::Telephone) {
            assert!(full.strip_prefix('+').is_some_and(is_digits) && full.len() <= 16, "{text}");
            assert_eq!(to_e164(plan, &full, NumberSource::Telephone), None, "{text}");
        }
    }
}

#[test]
fn area_code_with_national_prefix_is_rejected() {
    assert!(check_plan(local("380", "044", 7)).is_err());
    assert!(check_plan(local("380", "44", 7)).is_ok());
    assert!(check_plan(local("39", "06", 8)).is_ok());
}

fn names(plan: NumberPlan, customer: &str) -> Vec<String> {
    let admin = PrincipalId::new("olena").unwrap();
    let init = ClusterCommand::Init {
        cluster: Label::new("test").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: admin.clone(),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    };
    let mut settings = WholeSettings::default();
    settings.options.numbers = Some(plan);
    let mut centre = Centre::new();
    for (index, command) in (1..).zip([init.into(), Put::new(settings).into()]) {
        let submission = Submission::new(admin.clone(), command);
        centre.apply(index, LogTime(1_795_420_800_000), submission, &mut Vec::new()).unwrap();
    }
    customer_id_variants(&centre.board(), customer)
}

#[test]
fn customers_are_found_under_the_spelling_of_level_4() {
    for (plan, dialled, full) in [
        (berlin(), "089 2180-0", "+498921800"),
        (sydney(), "0011 44 20 7946 0958", "+442079460958"),
        (NumberPlan::new("39"), "02 1234 5678", "+390212345678"),
        (NumberPlan::new("375"), "80294911911", "+375294911911"),
        (NumberPlan::new("48"), "512345678", "+48512345678"),
    ] {
        let old = plan.in_full(dialled).unwrap_or_else(|| dialled.to_owned());
        assert_ne!(old, full);
        for asked in [dialled, full] {
            let names = names(plan.clone(), asked);
            assert!(names.contains(&old) && names.contains(&full.to_owned()), "{asked}: {names:?}");
        }
    }
}

#[test]
fn international_number_covers_its_national_forms_without_a_plan() {
    let names = |customer| customer_id_variants(&Centre::new().board(), customer);
    assert_eq!(
        names("+380 44 123 45 67"),
        ["+380441234567", "0441234567", "380441234567", "00380441234567"]
    );
    assert!(names("+12025550123").contains(&"2025550123".to_owned()));
    assert_eq!(names("0441234567"), ["0441234567"]);
}

#[test]
fn lookup_omits_other_customers() {
    // Level 4 made a valid North American number of 001 65 6234 5678.
    let hong_kong = NumberPlan { international: "001".into(), ..NumberPlan::new("852") };
    assert!(!names(hong_kong, "+6562345678").contains(&"+16562345678".to_owned()));
    assert_eq!(names(berlin(), "12345678"), ["12345678"]);
    assert_eq!(names(berlin(), "C-17"), ["C-17"]);
}

#[test]
#[ignore = "compiles the patterns of every region, which takes 20 s without optimisation"]
fn example_numbers_of_every_region_are_completed() {
    let mut wrong = Vec::new();
    for region in DATABASE.iter().filter(|region| region.id() != "001") {
        let plan = NumberPlan::new(&region.country_code().to_string());
        let kinds = [region.descriptors().fixed_line(), region.descriptors().mobile()];
        for example in kinds.into_iter().flatten().filter_map(|kind| kind.example()) {
            let full = format!("+{}{example}", plan.country);
            let dialled = national_digits(&phonenumber::parse(None, &full).unwrap());
            let completed = to_e164(&plan, &dialled, NumberSource::Telephone);
            let kept = to_e164(&plan, &full, NumberSource::Telephone).is_none();
            if e164(&[&full[1..]]).is_some() && (completed.as_ref() != Some(&full) || !kept) {
                wrong.push(format!("{}: {dialled} is {completed:?}, not {full}", region.id()));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
