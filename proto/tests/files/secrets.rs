use quorumcall_proto::stored::v1::config_command::{Command, PutWebhook};
use quorumcall_proto::stored::v1::duty_command::{Command as Chosen, SetPassword};
use quorumcall_proto::stored::v1::{ConfigCommand, DutyCommand, Password, Webhook, WebhookConfig};

#[test]
fn debug_output_redacts_nested_secrets() {
    let secret = || "secret".to_owned();
    let config = Some(WebhookConfig { url: secret(), ..WebhookConfig::default() });
    let put = PutWebhook { config: config.clone(), secret: Some(secret()), expected: None };
    let chosen = SetPassword { invitation: "a hash".to_owned(), password: Some(secret()) };
    let printed = [
        format!("{:?}", Webhook { config, secret: secret(), ..Webhook::default() }),
        format!("{:?}", ConfigCommand { command: Some(Command::PutWebhook(put)) }),
        format!("{:?}", Password { hash: secret(), ..Password::default() }),
        format!("{:?}", DutyCommand { command: Some(Chosen::SetPassword(chosen)) }),
    ];
    for printed in printed {
        assert!(!printed.contains("secret"), "{printed}");
    }
}
