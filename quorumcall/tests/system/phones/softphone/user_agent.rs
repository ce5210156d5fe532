//! The user agent's own requests, against a real Asterisk.

use std::net::UdpSocket;
use std::time::{Duration, Instant};

use phone_lab::{Asterisk, Config, with_asterisk};
use softphone::internals::{
    DATAGRAM_BYTES_MAX, KEEP_ALIVE_INTERVAL, Message, StartLine, UserAgent,
};
use softphone::{DEFAULT_LISTEN, ENDPOINT, PageAction};

struct Link {
    agent: UserAgent,
    socket: UdpSocket,
    now: Instant,
}

impl Link {
    /// Exchanges datagrams until Asterisk sends a message that matches `is_awaited`.
    fn run_until(&mut self, is_awaited: impl Fn(&Message) -> bool) -> Message {
        let mut buffer = vec![0; DATAGRAM_BYTES_MAX];
        loop {
            for (text, peer) in self.agent.take_datagrams() {
                self.socket.send_to(text.as_bytes(), peer).expect("a route");
            }
            let (length, source) = self.socket.recv_from(&mut buffer).expect("a message");
            self.agent.on_datagram(&buffer[..length], source, self.now);
            let message = Message::parse(&buffer[..length]).expect("a valid message");
            if is_awaited(&message) {
                return message;
            }
        }
    }

    fn act(&mut self, action: PageAction) {
        self.agent.on_action("session", DEFAULT_LISTEN.ip(), &action, self.now).expect("a leg");
    }

    fn establish(&mut self, asterisk: &Asterisk) -> String {
        asterisk.run_cli(&format!("channel originate PJSIP/anna@{ENDPOINT} application Echo"));
        let Message { call_id: leg, body, .. } = self.run_until(|it| it.method == "INVITE");
        self.act(PageAction::Answer { leg: leg.clone(), sdp: body.replace("actpass", "active") });
        self.act(PageAction::Connected { leg: leg.clone() });
        self.run_until(|it| it.method == "ACK");
        leg
    }

    fn keep_alive(&mut self) -> StartLine {
        self.now += KEEP_ALIVE_INTERVAL;
        self.agent.on_tick(self.now);
        self.run_until(|it| it.method == "UPDATE").start
    }
}

#[test]
fn leg_lasts_until_hang_up_or_asterisk_restart() {
    with_asterisk(async || {
        let config = Config::new("kyiv", 1).softphones(DEFAULT_LISTEN.ip(), DEFAULT_LISTEN);
        let config = config.append("modules.conf", "load = res_clioriginate.so\n");
        let mut asterisk = Asterisk::start(config);
        let socket = UdpSocket::bind(DEFAULT_LISTEN).expect("a free port");
        socket.set_read_timeout(Some(Duration::from_secs(60))).expect("a valid timeout");
        let agent = UserAgent::new(DEFAULT_LISTEN, None, |user| Some(user.to_owned()));
        let mut link = Link { agent, socket, now: Instant::now() };
        let _page = link.agent.on_page_opened("anna", "session", link.now);

        let leg = link.establish(&asterisk);
        for _ in 0..3 {
            assert_eq!(link.keep_alive(), StartLine::Response { code: 200 });
        }
        link.act(PageAction::HangUp { leg });
        let response = link.run_until(|it| it.method == "BYE");
        assert_eq!(response.start, StartLine::Response { code: 200 });

        link.establish(&asterisk);
        asterisk.kill();
        asterisk.boot();
        let response = link.keep_alive();
        assert_eq!((response, link.agent.leg_count()), (StartLine::Response { code: 481 }, 0));
    });
}
