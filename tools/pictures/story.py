"""The invented team, and its morning. Texts have Slack's markup, and `export.py` derives the ids."""

from dataclasses import dataclass, field

TEAM = "Larkfield"
PEOPLE = {
    "maya": "Maya Okafor",
    "ines": "Inês Carvalho",
    "jonas": "Jonas Weidel",
    "kenji": "Kenji Mori",
    "lena": "Lena Novak",
    "priya": "Priya Raman",
    "theo": "Theo Lindqvist",
}
APPS = {"alertmanager": "Alertmanager"}
READER = "maya"
ACTIVE = ["ines", "jonas"]
# The pictures are taken in this hour of the day. All messages are earlier.
HOUR = 11


@dataclass(frozen=True)
class Message:
    time: str
    author: str
    text: str
    # For each emoji, the handles with spaces between them.
    reactions: dict[str, str] = field(default_factory=dict)
    replies: list["Message"] = field(default_factory=list)
    attachments: list[dict[str, object]] = field(default_factory=list)


ALERT = {
    "title": "[FIRING:1] Checkout errors above 5%",
    "color": "danger",
    "fields": [
        {"title": "Service", "value": "checkout-api", "short": True},
        {"title": "Error rate", "value": "7.4% for 10 min", "short": True},
    ],
}
CAUSE = """Found it. We give up too early:
```ts
// 3-D Secure needs more than 2 s
const paid = await charge(cart, {
  timeout: 2_000,
  retry: "always",
});
```"""
PLAN = """<@UMAYA> two things before we ship again:
• Raise the payment timeout to 10 s
• Start with 5% of traffic, while <@UTHEO> watches the graphs"""
THREAD = [
    Message("09:49", "theo", "The rollback worked. Errors: 0.2%", {"raised_hands": "jonas priya"}),
    Message("09:56", "ines", CAUSE, {"dart": "maya jonas theo"}),
    Message("09:58", "jonas", "Good catch. Was anybody charged twice?"),
    Message("10:03", "kenji", "No. I checked all 41 orders, and wrote to the customers.", {"white_check_mark": "ines"}),
]
CHECKOUT = [
    Message("08:51", "kenji", "Good morning! I am on support today."),
    Message("08:58", "lena", "The payment provider has confirmed the new rates for March."),
    Message(
        "09:12",
        "ines",
        "The <https://larkfield.example/form|new address form> tested well: 9 of 10 people finished it without help.",
        {"tada": "maya lena priya theo", "heart": "kenji jonas"},
    ),
    Message("09:41", "alertmanager", "", attachments=[ALERT]),
    Message(
        "09:44",
        "jonas",
        "On it. Rolling the 9:30 deploy back to `v4.11` while we look.",
        {"pray": "ines kenji priya", "eyes": "maya"},
        THREAD,
    ),
    Message("10:06", "priya", PLAN, {"+1": "jonas theo"}),
    Message("10:08", "maya", "Agreed. The fix is in review, so let’s ship at 2 PM :rocket:"),
    Message("10:11", "theo", "Works for me. I will post the numbers in <#CRELEASES|releases>."),
]

CHANNELS = ["checkout", "design", "engineering", "general", "releases", "support", "watercooler"]
PRIVATE_CHANNELS = ["hiring"]
TOPICS = {"checkout": "Cart and payments. On call: Jonas"}
HISTORY = {"checkout": CHECKOUT, "hiring": [Message("08:30", "priya", "Two interviews are on Thursday.")]}

# The reader's direct conversations, by the handles of the other members.
DIRECT = {
    "priya": [Message("10:12", "maya", "Thanks for the plan.")],
    "lena-theo": [Message("10:20", "lena", "Lunch at noon?")],
    "ines": [Message("10:25", "maya", "Well found!")],
    "jonas": [Message("10:40", "maya", "Do you need a second reviewer?")],
}
# An import counts as read, so these are posted after it: the channel, the author and the text.
UNREAD = [
    ("design", "ines", "<@maya> the new receipt is ready for a look."),
    ("general", "lena", "There is cake in the kitchen."),
    ("releases", "theo", "<@maya> v4.12 is planned for 2 PM."),
]
# The author, and the text of a direct message to the reader.
UNREAD_DIRECT = [("jonas", "Yes, please."), ("jonas", "It has only twelve lines.")]
