//! Chat queues, gateways with a chat server, and a web site that embeds the widget.

use std::io::{BufReader, Write};
use std::net::TcpListener;
use std::time::Instant;
use std::{fs, thread};

use crate::http::{Gateway, send};
use crate::world::{TEST_TIMEOUT, World, reserve_address, wait_for_listener};

/// Returns the queues `shop` for chats and `shop-mail` for offline messages.
pub fn queues(offer_timeout: &str) -> String {
    format!(
        "[[queue]]\nid = 'shop'\nname = 'Shop'\nchannels = ['chat']\n\
         offer_timeout = '{offer_timeout}'\n\
         [[queue]]\nid = 'shop-mail'\nname = 'Mail'\nchannels = ['email']\noffer_timeout = '10m'\n"
    )
}

pub fn agent(name: &str, queue: &str) -> String {
    let id = name.to_lowercase();
    format!("[[agent]]\nid = '{id}'\nname = '{name}'\nhome_site = 'kyiv'\nqueues.{queue} = 1\n")
}

pub fn apply(world: &World, config: &[String]) {
    let file = world.data_path("chat.toml").display().to_string();
    let site = "[[site]]\nid = 'kyiv'\nname = 'Kyiv'\n";
    fs::write(&file, config.concat() + site).expect("writable");
    world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
}

pub fn close_queue(world: &World) {
    world.must_run(&["queue", "close", "shop", "--for", "1h", "--yes", "--reason", "test"]);
}

pub struct ChatGateway {
    pub gateway: Gateway,
    /// The chat server's address.
    pub address: String,
    /// The origin of the web site.
    pub origin: String,
}

/// Starts a gateway at each site. Pages fail over in that order, and the web site loads the widget
/// from the first gateway.
pub fn start_gateways<const N: usize>(world: &World, sites: [&str; N]) -> [ChatGateway; N] {
    let addresses = sites.map(|site| (site, reserve_address(), reserve_address()));
    let pages = addresses.each_ref().map(|(_, http, _)| format!("http://{http}"));
    let chats = addresses.each_ref().map(|(.., chat)| format!("http://{chat}"));
    let origin = start_web_site(&chats);
    addresses.map(|(site, http, address)| {
        let settings = format!(
            "[pages]\naddress = 'http://{http}'\nothers = {pages:?}\n\
             [chat]\nlisten = '{address}'\nqueue = 'shop'\norigins = ['{origin}']\n\
             others = {chats:?}\ntrusted_proxies = ['127.0.0.0/8']\n\
             survey = ['csat', 'nps']\n\
             offline = {{ mailbox = 'support', queue = 'shop-mail' }}\n"
        );
        let gateway = Gateway::serve(world, site, &http, &settings);
        wait_for_listener(&address);
        let start = Instant::now();
        while send(&address, "GET /readyz", "", "").status != 200 {
            assert!(start.elapsed() < TEST_TIMEOUT, "the chat server never became ready");
            test_support::back_off(start);
        }
        ChatGateway { gateway, address, origin: origin.clone() }
    })
}

/// Serves `/en`, `/uk` and `/ru` under the manual's content security policy, and returns the origin.
fn start_web_site(chat_urls: &[String]) -> String {
    let address = reserve_address();
    let listener = TcpListener::bind(&address).expect("a reserved port");
    let (first, all) = (&chat_urls[0], chat_urls.join(" "));
    let template = format!(
        "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nConnection: close\r\n\
         Content-Security-Policy: default-src 'none'; script-src {all}; connect-src {all}\r\n\r\n\
         <!doctype html><html lang=LANGUAGE><title>Shop</title><main><h1>Shop</h1></main>\
         <script src='{first}/widget.js' THEME async></script>"
    );
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let template = template.clone();
            // Browsers open connections that they never use.
            thread::spawn(move || {
                let (request, _) =
                    test_support::read_http_head(&mut BufReader::new(&stream)).ok()?;
                let language = request.strip_prefix("GET /")?.get(..2)?;
                let theme = if language == "uk" { "data-color='#ffd200'" } else { "" };
                let response = template.replace("LANGUAGE", language).replace("THEME", theme);
                stream.write_all(response.as_bytes()).ok()
            });
        }
    });
    format!("http://{address}")
}
