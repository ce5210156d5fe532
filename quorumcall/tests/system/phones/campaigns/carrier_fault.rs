//! A carrier that rejects every call.

use phone_lab::{Asterisk, AutoResponse, with_asterisk};
use proto::api::v1::CampaignActivity;
use proto::stored::v1::DialMode;

use super::{Supervisor, rows};
use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{kyiv_config, log_in};

#[test]
fn rejections_suspend_dialling_until_the_repair() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("carrier-fault", DEFAULT_CENTRE_CONFIG);
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (customers, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        anna.set_auto_response(AutoResponse::Answer);
        customers.set_auto_response(AutoResponse::Reject(404));
        log_in(&anna).await;
        let supervisor = Supervisor::of(&centre);
        supervisor.start_campaign(DialMode::Progressive, rows(10)).await;

        let report = supervisor
            .wait_until(|it| it.remaining == 0 || it.activity() == CampaignActivity::Suspended)
            .await;
        assert_eq!(report.remaining, 10);
        let suspension = report.campaign.and_then(|it| it.rejection_runs[0].suspension);
        assert_eq!(suspension.and_then(|it| it.cause).map(|it| it.sip_status), Some(404));
        let wait_for_alarm = |is_active| {
            centre.cli().watch_until(&["alarm", "list"], |json| {
                json["alarms"].to_string().contains("campaign-suspended:renewals") == is_active
            });
        };
        wait_for_alarm(true);

        customers.set_auto_response(AutoResponse::Reject(486));
        supervisor.wait_until(|it| it.remaining <= 5).await;
        wait_for_alarm(false);
    });
}
