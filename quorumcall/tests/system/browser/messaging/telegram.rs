//! A Telegram bot on real gateways, against a mock of the Bot API.

use std::fs;
use std::path::PathBuf;
use std::process::{Child, Command, Output};
use std::sync::Arc;
use std::time::Instant;

use serde_json::{Value, json};

use super::adapter::{AdapterCentre, Agent, Caller};
use super::telegram_mock::{TOKEN, TelegramMock};
use crate::http::{Gateway, send};
use crate::world::{TEST_TIMEOUT, json as parse, reserve_address, text, wait_for_listener};

const GUIDE: &str = include_str!("../../../../../docs/telegram.md");
const GREETING: &str = "Hello! How can we help?";
const ACKNOWLEDGEMENT: &str = "We will reply shortly.";
/// Chat ids can exceed 32 bits.
const CHAT: i64 = 5_000_000_001;
const OTHER_CHAT: i64 = 2;

/// A contact centre with the guide's bot.
struct BotCentre {
    centre: AdapterCentre,
    telegram: Arc<TelegramMock>,
    /// The `[[telegram]]` table.
    table: String,
}

impl BotCentre {
    fn start(name: &str) -> Self {
        let (centre, telegram) = (AdapterCentre::start(name), TelegramMock::start());
        let mut examples = GUIDE.split("```").filter_map(|block| block.strip_prefix("toml"));
        let example = examples.find(|block| block.contains("[[telegram]]")).expect("an example");
        let table = format!(
            "{example}api_url = 'http://{}'\nacknowledgement = '{ACKNOWLEDGEMENT}'\n",
            telegram.address
        );
        let bot = Self { centre, telegram, table };
        bot.set_token(TOKEN);
        bot
    }

    fn path(&self, name: &str) -> PathBuf {
        self.centre.fixture.world.data_path(name)
    }

    fn set_token(&self, token: &str) {
        fs::write(self.path("telegram.token"), format!("{token}\n")).expect("writable");
    }

    /// Returns a `gateway` command for a gateway that has only `tables`.
    fn command(&self, verb: &str, tables: &str) -> Command {
        let config = self.path(&format!("{verb}.toml"));
        let settings = format!("identity = 'gateway.identity'\nsite = 'kyiv'\n{tables}");
        fs::write(&config, settings).expect("writable");
        let mut command = Command::new(test_support::quorumcall_binary());
        command.args(["gateway", verb, "--config"]).arg(config);
        command
    }

    /// Runs `gateway check`, and asserts its outcome and a part of its report.
    #[track_caller]
    fn check(&self, tables: &str, succeeds: bool, expected: &str) {
        let Output { status, stdout, stderr } =
            self.command("check", tables).output().expect("a run");
        let report = [text(&stdout), text(&stderr)].concat();
        assert!(status.success() == succeeds && report.contains(expected), "{report}");
        assert_no_secrets(&report);
    }

    /// Waits for `line` in a log file, which must contain no secrets.
    #[track_caller]
    fn wait_for_log(&self, file: &str, line: &str) {
        assert_no_secrets(&wait_for_text(line, || {
            fs::read_to_string(self.path(file)).expect("a log")
        }));
    }

    /// Writes to the bot, and waits until a gateway has confirmed the update.
    #[track_caller]
    fn write(&self, chat: i64, message: Value) -> Value {
        let update = self.telegram.write(chat, message);
        self.telegram.wait_until(|state| state.unconfirmed.is_empty());
        update
    }
}

struct KillOnDrop(Child);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn assert_no_secrets(output: &str) {
    assert!(!output.contains("never-logged") && !output.contains("посилка"), "{output}");
}

#[track_caller]
fn wait_for_text(expected: &str, read: impl Fn() -> String) -> String {
    let started = Instant::now();
    loop {
        let actual = read();
        if actual.contains(expected) {
            return actual;
        }
        assert!(started.elapsed() < TEST_TIMEOUT, "{expected} is not in {actual}");
        test_support::back_off(started);
    }
}

/// Returns a field of each customer's message in the agent's conversation.
fn received(agent: &Agent<'_>, field: &str) -> Vec<Value> {
    let page = parse(&transcript(agent));
    let messages = page["messages"].as_array().expect("a list").iter();
    messages.filter(|it| it["author"] == "customer").map(|it| it[field].clone()).collect()
}

fn transcript(agent: &Agent<'_>) -> String {
    agent.user.get(&format!("/v1/contacts/{}/messages", agent.contact)).to_string()
}

#[test]
fn conversation_survives_api_errors_and_gateway_loss() {
    let bot = BotCentre::start("telegram");
    let (telegram, metrics) = (&bot.telegram, reserve_address());
    check_diagnosis(&bot);

    // The first gateway has neither Asterisk nor HTTP, and starts with a revoked token.
    bot.set_token("4711:revoked-and-never-logged");
    let mut first = bot.command("run", &format!("{}[metrics]\nlisten = '{metrics}'", bot.table));
    first.args(["--log", "debug"]).stderr(fs::File::create(bot.path("first.log")).expect("a file"));
    let first = KillOnDrop(first.spawn().expect("the gateway starts"));
    let wait_for_sample = |sample: &str| {
        let scrape = || text(&send(&metrics, "GET /metrics", "", "").bytes()).to_owned();
        wait_for_text(&format!("quorumcall_gateway_{sample}\n"), scrape);
    };
    wait_for_listener(&metrics);
    bot.wait_for_log("first.log", "Unauthorized");
    wait_for_sample("inbox_up{inbox=\"telegram\"} 0");
    bot.set_token(TOKEN);
    wait_for_sample("inbox_up{inbox=\"telegram\"} 1");
    wait_for_sample("ready 1");
    let second = Gateway::serve(&bot.centre.fixture.world, "lviv", &reserve_address(), &bot.table);
    let second_log = format!("gateway-{}.err", second.address.replace(':', "-"));
    bot.wait_for_log(&second_log, "standing by");

    bot.write(-1, json!({ "text": "A group's message" }));
    bot.write(CHAT, json!({ "text": "/start" }));
    let question = bot.write(CHAT, json!({ "text": "Де моя посилка?" }));
    assert_eq!(telegram.wait_for_chat(CHAT, 2), [GREETING, ACKNOWLEDGEMENT]);
    wait_for_sample("inbox_notices_total{inbox=\"telegram\"} 1");
    let agent = bot.centre.answer();
    assert_eq!(received(&agent, "sender_name"), ["Марія"]);
    check_incoming_files(&bot, &agent, &second, &bot.centre.integration("auditor"));
    check_long_reply_under_flood_control(telegram, &agent);
    check_polling(&bot);

    // A failing chat delays no other chat, and neither does a blocked bot's reply.
    telegram.state().failing.insert(OTHER_CHAT);
    bot.write(OTHER_CHAT, json!({ "text": "Hello" }));
    telegram.wait_until(|state| state.errors.contains(&502));
    telegram.state().blocked.insert(CHAT);
    agent.reply("Are you there?");
    wait_for_text("bot was blocked by the user", || transcript(&agent));
    wait_for_sample("inbox_deliveries_total{inbox=\"telegram\",result=\"failed\"} 1");
    telegram.state().blocked.clear();

    // The successor receives a committed update again, as if its confirmation had been lost.
    drop(first);
    telegram.state().is_poll_expired = true;
    telegram.state().failing.clear();
    telegram.state().last_update_id = question["update_id"].as_i64().expect("an id");
    telegram.state().unconfirmed.push_back(question);
    agent.reply("Sent during the outage");
    bot.write(CHAT, json!({ "text": "Thanks" }));
    assert_eq!(telegram.wait_for_chat(CHAT, 7)[6..], ["Sent during the outage"]);
    assert_eq!(telegram.wait_for_chat(OTHER_CHAT, 1), [ACKNOWLEDGEMENT]);
    let expected = ["Де моя посилка?", "The box", "", "A week later", "Thanks"];
    assert_eq!(received(&agent, "text"), expected);
    bot.wait_for_log("first.log", "reply is undeliverable");
    bot.wait_for_log(&second_log, "inbox lease acquired");

    let erase = ["customer", "erase", &format!("telegram-{CHAT}"), "--yes", "--reason", "test"];
    bot.centre.fixture.world.must_run(&erase);
    let request = format!("GET /v1/contacts/{}/messages", agent.contact);
    wait_for_text("false", || {
        agent.user.send(&request, "").json().to_string().contains("Thanks").to_string()
    });
}

fn check_diagnosis(bot: &BotCentre) {
    bot.check(&bot.table, true, "telegram: signed in as @shop_bot");
    bot.check(&bot.table.replace("messengers", "letters"), false, "add \"message\"");
    let chat = |listen: &str| {
        format!("[chat]\nlisten = '{listen}'\nqueue = 'chats'\norigins = ['https://shop.example']")
    };
    bot.check(&chat(&reserve_address()), false, "nothing is listening");
    bot.telegram.state().webhook = "https://crm.example/bot".to_owned();
    bot.check(&bot.table, false, "deleteWebhook");
    bot.telegram.state().webhook.clear();
    bot.set_token("4711:wrong-and-never-logged");
    bot.check(&bot.table, false, "check the bot's token");
    assert_eq!(bot.telegram.state().polls, 0, "a check must not disturb the lease holder");
}

fn check_incoming_files(bot: &BotCentre, agent: &Agent<'_>, standby: &Gateway, user: &Caller<'_>) {
    bot.telegram.state().files = [("large", "JFIF".into()), ("film", "x".repeat(21 << 20))].into();
    let sizes = json!([
        { "file_id": "small", "width": 90, "file_size": 1 },
        { "file_id": "large", "width": 1280, "file_size": 4 },
    ]);
    bot.write(CHAT, json!({ "caption": "The box", "photo": sizes }));
    bot.write(CHAT, json!({ "document": { "file_id": "film", "file_name": "box.mov" } }));
    assert_eq!(received(agent, "attachments")[2][0]["name"], "box.mov");
    let download = |seq: u32| {
        let request = format!("GET /v1/contacts/{}/original?message={seq}&part=0", agent.contact);
        send(&standby.address, &request, &user.headers, "")
    };
    assert_eq!(text(&download(3).bytes()), "JFIF");
    assert_eq!(download(4).status, 422);
    bot.telegram.state().files.clear();
    assert_eq!(download(3).status, 404);
}

fn check_long_reply_under_flood_control(telegram: &TelegramMock, agent: &Agent<'_>) {
    telegram.state().errors.retain(|code| *code == 409);
    telegram.state().flood_limit = Some(3);
    let upload = format!("POST /seat/contacts/{}/attachments", agent.contact);
    let mut file = agent.user.send(&upload, "Paid").json();
    (file["name"], file["size"]) = (json!("чек \"1\".txt"), json!(4));
    let long = "посилка 📦 ".repeat(500) + "<b>*";
    agent.post("messages", json!({ "client_id": "long", "text": long, "attachments": [file] }));
    agent.reply("Anything else?");
    let chat = telegram.wait_for_chat(CHAT, 6);
    assert_eq!(chat[2..4].concat(), long);
    assert_eq!(chat[4..], ["чек _1_.txt: Paid", "Anything else?"]);
    assert_eq!(telegram.state().errors, [429], "one gateway polls, and it honours retry_after");
}

fn check_polling(bot: &BotCentre) {
    // After an idle week, update ids restart at a random value.
    bot.telegram.state().is_poll_expired = true;
    bot.telegram.wait_until(|state| state.offset.is_none());
    bot.telegram.state().last_update_id = 100;
    bot.write(CHAT, json!({ "text": "A week later" }));

    wait_for_text("Conflict: terminated", || {
        send(&bot.telegram.address, &format!("POST /bot{TOKEN}/getUpdates"), "", "");
        fs::read_to_string(bot.path("first.log")).expect("a log")
    });
}
