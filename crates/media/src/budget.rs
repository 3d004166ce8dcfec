//! Divides the rate of one receiver's link between the videos. All rates are in bit/s.

/// A better layer must fit with this much to spare, in percent. Else a link at the limit would switch back and forth.
const MARGIN_PERCENT: u64 = 15;

/// A video that a receiver could get.
#[derive(Clone, Debug)]
pub(crate) struct Offer {
    pub(crate) is_screen: bool,
    /// The number and the rate of each layer that arrives and is wanted, the smallest first.
    pub(crate) layers: Vec<(usize, u64)>,
    /// The layer that the receiver has now.
    pub(crate) current: Option<usize>,
}

impl Offer {
    fn cost(&self, step: usize) -> Option<u64> {
        let (layer, rate) = *self.layers.get(step)?;
        Some(if Some(layer) > self.current { rate + rate * MARGIN_PERCENT / 100 } else { rate })
    }

    pub(crate) fn rate_max(&self) -> u64 {
        self.layers.len().checked_sub(1).and_then(|step| self.cost(step)).unwrap_or_default()
    }
}

/// Returns the layer of each offer. Every video gets a layer before any gets a better one, and earlier offers come first.
pub(crate) fn divide(mut budget: u64, offers: &[Offer]) -> Vec<Option<usize>> {
    let mut chosen = vec![None; offers.len()];
    let steps = offers.iter().map(|offer| offer.layers.len()).max().unwrap_or_default();
    for step in 0..steps {
        for (offer, chosen) in offers.iter().zip(&mut chosen).filter(|(_, chosen)| **chosen == step.checked_sub(1)) {
            let Some(cost) = offer.cost(step) else { continue };
            let more = cost.saturating_sub(chosen.and_then(|step| offer.cost(step)).unwrap_or_default());
            // The slow screen mostly needs far less than its limit, and matters more than any camera.
            let needed = if offer.is_screen && step == 0 { more / 3 } else { more };
            if needed <= budget {
                budget = budget.saturating_sub(more);
                *chosen = Some(step);
            }
        }
    }
    offers.iter().zip(chosen).map(|(offer, step)| Some(offer.layers[step?].0)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_screen_comes_first_and_a_layer_stays_at_the_limit() {
        let camera = |current| Offer { is_screen: false, layers: vec![(0, 100), (1, 400), (2, 1_000)], current };
        let screen = Offer { is_screen: true, layers: vec![(0, 200), (1, 1_000)], current: Some(1) };
        let all = [screen, camera(Some(2)), camera(Some(2))];
        assert_eq!(divide(50, &all), [None, None, None]);
        assert_eq!(divide(100, &all), [Some(0), None, None]);
        assert_eq!(divide(399, &all), [Some(0), Some(0), None]);
        assert_eq!(divide(1_500, &all), [Some(1), Some(1), Some(0)]);
        assert_eq!(divide(3_000, &all), [Some(1), Some(2), Some(2)]);
        assert_eq!([Some(0), Some(1)].map(|current| divide(420, &[camera(current)])), [[Some(0)], [Some(1)]]);
    }
}
