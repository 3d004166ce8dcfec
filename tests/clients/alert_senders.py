"""The Python clients of PagerDuty and Opsgenie each take one alert through its life, and meet a wrong key.

Arguments: a URL and a key for PagerDuty's client, and the same for Opsgenie's.
"""

import signal
import sys
import unittest

import opsgenie_sdk
import pagerduty

PAGERDUTY_URL, PAGERDUTY_KEY, OPSGENIE_URL, OPSGENIE_KEY = sys.argv[1:]
WRONG_KEY = "0" * 32
raises = unittest.TestCase().assertRaises


def use_pagerduty():
    client = pagerduty.EventsApiV2Client(PAGERDUTY_KEY, base_url=PAGERDUTY_URL)
    key = client.trigger("Queue is long", "db1", custom_details={"length": 900})
    assert client.trigger("Queue is long", "db1", dedup_key=key) == key
    assert client.acknowledge(key) == key
    assert client.resolve(key) == key
    # Without a timestamp, version 7.2.0 of the client fails before it sends.
    client.submit("A change rings nobody", timestamp="2027-01-01T00:00:00Z")

    with raises(pagerduty.HttpError) as refused:
        pagerduty.EventsApiV2Client(WRONG_KEY, base_url=PAGERDUTY_URL).trigger("Lost", "db1")
    assert refused.exception.response.status_code == 400


def opsgenie(key):
    configuration = opsgenie_sdk.Configuration()
    configuration.host = OPSGENIE_URL
    configuration.api_key = {"Authorization": key}
    return opsgenie_sdk.ApiClient(configuration=configuration)


def use_opsgenie():
    client = opsgenie(OPSGENIE_KEY)
    alerts = opsgenie_sdk.AlertApi(client)
    alert = opsgenie_sdk.CreateAlertPayload(message="No route", alias="net/1", priority="P1")
    identifier = alerts.create_alert(alert).id
    assert identifier and alerts.create_alert(alert).id == identifier

    title = opsgenie_sdk.UpdateAlertMessagePayload(message="No route to db1")
    alerts.update_alert_message("net/1", title, identifier_type="alias")
    alerts.acknowledge_alert(identifier)
    alerts.close_alert("net/1", identifier_type="alias")
    assert "PONG" in opsgenie_sdk.HeartbeatApi(client).ping("heartbeat").result

    with raises(opsgenie_sdk.exceptions.AuthenticationException):
        opsgenie_sdk.AlertApi(opsgenie(WRONG_KEY)).create_alert(alert)


signal.alarm(90)  # Both clients retry some errors for minutes.
use_pagerduty()
use_opsgenie()
print("done")
