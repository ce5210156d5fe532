//! The set-up guide's backup step, and the Backups screen.

use std::fs;

use super::axe::assert_accessible;
use super::dashboards::CAPTURE_DOWNLOAD;
use super::page::Page;
use super::screens::{assert_fits, follow};
use crate::common::served_site::ServedSite;

const REMINDER: &str = "backups cannot be restored without it";

/// Starts in the guide, and ends with an off-site backup that the downloaded key decrypts.
pub fn secure_backups(site: &ServedSite, page: &Page<'_>) {
    follow(page, "admin/queues");
    page.wait_for_all(&[REMINDER]);
    follow(page, "admin/setup");
    keep_key(site, page);
    follow(page, "admin/queues");
    page.wait_for_all(&["Customer support"]);
    page.wait_for_script("document.querySelector('.admin-reminders').childElementCount === 0");

    follow(page, "admin/setup");
    let destination = site.home.path().join("share");
    page.click("button", "Set destination");
    page.fill("textbox", "S3 URL or directory", "s3://backups");
    page.fill("textbox", "Access key ID", "id");
    page.press("Enter");
    page.wait_for_script("document.querySelector('[name=secret]').ariaInvalid === 'true'");
    assert_accessible(page);
    page.screenshot("backups-destination");
    page.fill("textbox", "S3 URL or directory", destination.to_str().unwrap());
    page.press("Enter");
    page.wait_for_all(&["The destination was saved. The connection test failed"]);
    fs::create_dir(&destination).unwrap();
    page.click("button", "Save and test");
    page.wait_for_script("!document.querySelector('dialog')");

    page.click("link", "Manage backups");
    page.click("button", "Back up now");
    page.wait_for_script(
        "document.querySelectorAll('[data-location][data-state=ok]').length === 2",
    );
    page.click("button", "Test connection");
    // A directory on the node's own disk is no second copy.
    page.wait_for_all(&["The connection test passed", "on one machine", "Confirmed by admin"]);
    assert_accessible(page);
    assert_fits(page, "backups");
    site.run("snapshot inspect share --passphrase-file key.txt");

    page.resize(1366, 768, 1);
    page.click("button", "Remove destination");
    page.fill("textbox", "Reason", "Moving");
    page.press("Enter");
    page.wait_for_all(&["No off-site destination"]);
}

/// Downloads the recovery key as `key.txt`, and confirms the copy.
fn keep_key(site: &ServedSite, page: &Page<'_>) {
    page.click("button", "Show recovery key");
    page.evaluate(CAPTURE_DOWNLOAD);
    page.click("button", "Download key");
    page.wait_for_script("Boolean(window.saved)");
    fs::write(site.home.path().join("key.txt"), page.evaluate("saved").as_str().unwrap()).unwrap();
    assert_accessible(page);
    page.screenshot("backups-key");
    page.click("checkbox", "I have stored the key");
    page.click("button", "Confirm copy");
    page.wait_for_all(&["The copy of the recovery key is confirmed"]);
}
