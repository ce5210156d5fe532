"""Event streams, and their consistency with reads and pages."""

from concurrent.futures import ThreadPoolExecutor
from threading import Semaphore
from typing import Any
from unittest import TestCase

from conformance import validate
from fixtures import enqueue, offer, webhook, withdraw
from gateway import DOCUMENT, TIMEOUT_S, integration, user, validate_event

WRITERS = 3
CONTACTS_PER_WRITER = 20
SNAPSHOTS = 6

crm = integration("crm")


def position() -> str:
    return str(crm.send("GET", "/v1/queues")["last_event_id"])


def order_of(event_id: str) -> list[int]:
    return [int(number) for number in event_id.split("-")[:2]]


def ids(page: Any) -> list[str]:
    return [contact["contact"] for contact in page["contacts"]]


class EventTests(TestCase):
    def test_state_then_changes_has_no_gap_or_duplicate(self) -> None:
        # Each snapshot races with one batch of writes, so the two overlap on a machine of any speed.
        allowed, started = Semaphore(0), Semaphore(0)
        batch = WRITERS * CONTACTS_PER_WRITER // SNAPSHOTS

        def write(writer: int) -> None:
            for number in range(CONTACTS_PER_WRITER):
                assert allowed.acquire(timeout=TIMEOUT_S)
                enqueue(f"w{writer}-{number}", "support")
                started.release()
                if number % 2:
                    withdraw(f"w{writer}-{number - 1}")

        snapshots = []
        with ThreadPoolExecutor(WRITERS) as pool:
            writers = pool.map(write, range(WRITERS))
            for _ in range(SNAPSHOTS):
                allowed.release(batch)
                for written in range(batch):
                    assert started.acquire(timeout=TIMEOUT_S)
                    if written == 1:
                        snapshots.append(crm.send("GET", "/v1/contacts", queue="support"))
            list(writers)
        enqueue("last", "support")
        expected = sorted(ids(crm.send("GET", "/v1/contacts", queue="support")))
        self.assertEqual(len({snapshot["last_event_id"] for snapshot in snapshots}), SNAPSHOTS)
        filters = {"type": "contact.enqueued,contact.closed", "queue": "support"}
        for snapshot in snapshots:
            live = ids(snapshot)
            for event in crm.events_until("contact.enqueued", "last", since=snapshot["last_event_id"], **filters):
                if event["type"] == "quorumcall.contact.enqueued":
                    live.append(event["subject"])
                else:
                    live.remove(event["subject"])
            self.assertEqual(sorted(live), expected)

    def test_paged_state_then_changes_has_no_gap_or_duplicate(self) -> None:
        contacts = [f"paged-{number}" for number in range(4)]
        for contact in contacts:
            enqueue(contact, "sales")
            self.addCleanup(withdraw, contact)
        pages = []
        for page in crm.pages("/v1/contacts", text="paged-", order="created", limit=2):
            pages.append(page)
            for contact in contacts:
                crm.send("PATCH", f"/v1/contacts/{contact}", {"priority": len(pages)})
        enqueue("after-pages", "sales")
        read_at = {contact: order_of(page["last_event_id"]) for page in pages for contact in ids(page)}
        priorities = {it["contact"]: [it["priority"]] for page in pages for it in page["contacts"]}
        since = min((page["last_event_id"] for page in pages), key=order_of)
        kinds = "contact.priority-changed,contact.enqueued"
        for event in crm.events_until("contact.enqueued", "after-pages", since=since, type=kinds)[:-1]:
            if order_of(event["id"]) > read_at[event["subject"]]:
                priorities[event["subject"]].append(event["data"]["to"])
        self.assertEqual(list(priorities.values()), [[0, 1, 2], [0, 1, 2], [1, 2], [1, 2]])

    def test_dashboard_stream_matches_its_schema(self) -> None:
        with user("olena").stream("/v1/dashboard") as messages:
            for message in messages:
                validate(DOCUMENT, message, {"$ref": "#/components/schemas/DashboardEvent"})
                if "queues" in message:
                    return
        self.fail("the stream ended without a snapshot")

    def test_pages_survive_changes_to_the_list(self) -> None:
        for order in ["queue", "created"]:
            expected = [f"{order}-{number}" for number in range(5)]
            listed: list[str] = []
            for contact in expected:
                enqueue(contact, "sales")
            for page in crm.pages("/v1/contacts", text=order, order=order, limit=2):
                if order == "created" and not listed:
                    crm.send("PATCH", f"/v1/contacts/{expected[-1]}", {"priority": 9})
                listed += ids(page)
                withdraw(listed[-1])
            self.assertEqual(listed, expected)
        self.assertEqual(crm.http.get("/v1/contacts?cursor=x").status_code, 400)

    def test_queue_filter_covers_contacts_that_predate_the_stream(self) -> None:
        enqueue("unrelated", "support")
        enqueue("moved", "sales")
        crm.send("PATCH", "/v1/contacts/moved", {"queue": "support"})
        since = position()
        for contact in ["unrelated", "moved"]:
            crm.send("PATCH", f"/v1/contacts/{contact}", {"priority": 5})
            withdraw(contact)
        kinds = ["quorumcall.contact.priority-changed", "quorumcall.contact.closed"]
        events = crm.events_until("contact.closed", "moved", since=since, queue="sales", type=",".join(kinds))
        self.assertEqual([(it["subject"], it["type"]) for it in events], [("moved", kind) for kind in kinds])
        self.assertEqual(crm.http.get("/v1/events?queue=sails").status_code, 404)

    def test_filtered_stream_advances_its_position(self) -> None:
        with crm.stream("/v1/events", type="contact.held") as stream:
            first = next(stream)
            enqueue("filtered", "sales")
            second = next(stream)
        self.assertEqual(second["type"], "quorumcall.stream.checkpoint")
        self.assertNotEqual(second["id"], first["id"])

    def test_screen_pop_respects_scope_and_erasure(self) -> None:
        since, scoped, admin = position(), integration("scoped"), user("olena")
        attributes = {"customer": "c-17", "topic": "<b>\r\nid: 9-9"}
        with webhook(status=503) as attempts:
            with offer("popped", **attributes):
                event = crm.events_until("contact.offered", "popped", since=since)[-1]
                screen_pop = event["data"]["screen_pop"]
                self.assertEqual(screen_pop["attributes"], attributes)
                self.assertEqual(crm.send("GET", "/v1/offers")["offers"][0]["screen_pop"], screen_pop)
                self.assertEqual(attempts.get(timeout=TIMEOUT_S), event)
                self.assertEqual(scoped.send("GET", "/v1/offers")["offers"], [])
                enqueue("in-scope", "sales")
                self.assertNotIn("c-17", str(scoped.events_until("contact.enqueued", "in-scope", since=since)))
                # A contact that is erased while live still leaves a record, without its customer.
                plan = admin.send("POST", "/v1/admin/erasures/preview", {"customer": "c-17"})
                erasure = {"customer": "c-17", "revision": plan["revision"], "reason": "request"}
                admin.send("POST", "/v1/admin/erasures", erasure)
            withdraw("in-scope")
            self.assertNotIn("c-17", str(crm.events_until("contact.closed", "in-scope", since=since)))
            # Attempts that started before the contact closed may still be queued.
            retries = (attempts.get(timeout=TIMEOUT_S) for _ in range(attempts.qsize() + 2))
            self.assertIn({**event, "data": {**event["data"], "screen_pop": None}}, retries)

    def test_closed_contact_has_one_shape(self) -> None:
        since = position()
        with offer("shaped", customer="c-18"):
            pass
        event = crm.events_until("contact.closed", "shaped", since=since)[-1]["data"]
        record = crm.send("GET", "/v1/contacts/shaped/records")["records"][0]
        self.assertEqual({**event, "notes": "wants a refund", "way": record["way"]}, record)
        for contact in [
            crm.send("GET", "/v1/contacts/shaped"),
            crm.send("GET", "/v1/reports/contacts", text="c-18", **{"from": record["arrived_at"]})["contacts"][0],
            crm.send("GET", "/v1/customers/c-18/contacts")["contacts"][0],
        ]:
            self.assertEqual({name: contact[name] for name in record}, record)

    def test_invalid_body_names_its_field(self) -> None:
        problem = crm.http.patch("/v1/contacts/any", json={"attributes": {"topic": 7}}).json()
        self.assertIn("attributes.topic: invalid type", problem["detail"])

    def test_examples_match_their_schemas(self) -> None:
        schemas = DOCUMENT["components"]["schemas"]
        for variant in schemas["Event"]["oneOf"]:
            validate_event(schemas[variant["$ref"].rsplit("/", 1)[1]]["examples"][0])
