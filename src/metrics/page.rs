//! Writes metrics in the Prometheus text format, version 0.0.4.
//!
//! The crate `prometheus` writes the text, in the format that every Prometheus reads. `prometheus-client` writes only
//! OpenMetrics, in which `promtool check metrics` finds errors.
//!
//! Not here: the definitions (`families.rs`), and where the numbers come from (`sources.rs`).

use super::families::Family;
use lockstep_protocol::tally::Histogram;
use prometheus::TextEncoder;
use prometheus::proto::{self, Bucket, Counter, Gauge, LabelPair, Metric, MetricFamily, MetricType};

/// The media type of a page, which is the answer to `GET /metrics`.
pub const TEXT_FORMAT: &str = prometheus::TEXT_FORMAT;

/// The labels of one sample: names and values.
pub type Labels<'a> = &'a [(&'static str, &'a str)];

/// A page that is being written.
#[derive(Debug, Default)]
pub struct Page(Vec<MetricFamily>);

impl Page {
    /// A metric with one value; none leaves it out.
    pub fn one(&mut self, family: Family, value: impl Into<Option<f64>>) {
        if let Some(value) = value.into() {
            self.push(family, vec![sample(family, &[], value)]);
        }
    }

    /// A metric with a value for each of these labels.
    pub fn each<'a>(&mut self, family: Family, samples: impl IntoIterator<Item = (Vec<(&'static str, &'a str)>, f64)>) {
        let metrics = samples.into_iter().map(|(labels, value)| sample(family, &labels, value)).collect();
        self.push(family, metrics);
    }

    /// Adds a histogram for each set of labels. Values are divided by `per_unit` to get the metric's unit.
    pub fn distributions<'a>(
        &mut self,
        family: Family,
        per_unit: f64,
        samples: impl IntoIterator<Item = (Vec<(&'static str, &'a str)>, Histogram)>,
    ) {
        let metric = |(labels, values): (Vec<(&'static str, &'a str)>, Histogram)| {
            let mut metric = labelled(family, &labels);
            metric.set_histogram(scaled(&values, per_unit));
            metric
        };
        let metrics = samples.into_iter().map(metric).collect();
        self.push(family, metrics);
    }

    /// Skips a family without samples, because the format does not allow it.
    fn push(&mut self, family: Family, metrics: Vec<Metric>) {
        if metrics.is_empty() {
            return;
        }
        let mut all = MetricFamily::default();
        all.set_name(family.name.to_owned());
        all.set_help(family.help.to_owned());
        all.set_field_type(family.kind);
        all.set_metric(metrics);
        self.0.push(all);
    }

    pub fn names(&self) -> Vec<&str> {
        self.0.iter().map(MetricFamily::name).collect()
    }

    pub fn text(&self) -> Result<String, String> {
        TextEncoder::new().encode_to_string(&self.0).map_err(|error| error.to_string())
    }
}

fn labelled(family: Family, labels: Labels<'_>) -> Metric {
    debug_assert!(family.allows(labels), "families.rs does not define the labels {labels:?} for {}", family.name);
    let pair = |(name, value): &(&'static str, &str)| {
        let mut pair = LabelPair::default();
        pair.set_name((*name).to_owned());
        pair.set_value((*value).to_owned());
        pair
    };
    Metric::from_label(labels.iter().map(pair).collect())
}

fn sample(family: Family, labels: Labels<'_>, value: f64) -> Metric {
    let mut metric = labelled(family, labels);
    if family.kind == MetricType::COUNTER {
        let mut counter = Counter::default();
        counter.set_value(value);
        metric.set_counter(counter);
    } else {
        let mut gauge = Gauge::default();
        gauge.set_value(value);
        metric.set_gauge(gauge);
    }
    metric
}

fn scaled(values: &Histogram, per_unit: f64) -> proto::Histogram {
    let bucket = |(bound, count): (u64, u64)| {
        let mut bucket = Bucket::default();
        bucket.set_upper_bound(bound as f64 / per_unit);
        bucket.set_cumulative_count(count);
        bucket
    };
    let mut histogram = proto::Histogram::default();
    histogram.set_bucket(values.cumulative().map(bucket).collect());
    histogram.set_sample_count(values.count());
    histogram.set_sample_sum(values.sum() as f64 / per_unit);
    histogram
}

#[cfg(test)]
mod tests {
    use super::super::families::{FLUSHES, LAG, LETTERS, RESIDENT, SERVING, VOTES};
    use super::*;

    #[test]
    fn a_page_is_the_text_format() {
        let mut page = Page::default();
        page.one(SERVING, 1.0);
        page.one(RESIDENT, None);
        page.each(LETTERS, [(vec![("lane", "bulk"), ("outcome", "sent")], 3.0)]);
        page.each(LAG, [(vec![("node", "a\"\\\nb")], 2.0)]);
        page.each(VOTES, []);
        let mut values = Histogram::new(&[1_000, 5_000]);
        [700, 5_000, 9_000].into_iter().for_each(|value| values.add(value));
        page.distributions(FLUSHES, 1e6, [(vec![("requests", "1")], values)]);
        let text = page.text().expect("encodes");
        let samples: Vec<_> = text.lines().filter(|line| !line.starts_with("# HELP")).collect();
        assert_eq!(
            samples,
            [
                "# TYPE lockstep_serving gauge",
                "lockstep_serving 1",
                "# TYPE lockstep_letters_total counter",
                "lockstep_letters_total{lane=\"bulk\",outcome=\"sent\"} 3",
                "# TYPE lockstep_replica_lag_entries gauge",
                "lockstep_replica_lag_entries{node=\"a\\\"\\\\\\nb\"} 2",
                "# TYPE lockstep_flush_seconds histogram",
                "lockstep_flush_seconds_bucket{requests=\"1\",le=\"0.001\"} 1",
                "lockstep_flush_seconds_bucket{requests=\"1\",le=\"0.005\"} 2",
                "lockstep_flush_seconds_bucket{requests=\"1\",le=\"+Inf\"} 3",
                "lockstep_flush_seconds_sum{requests=\"1\"} 0.0147",
                "lockstep_flush_seconds_count{requests=\"1\"} 3",
            ]
        );
    }
}
