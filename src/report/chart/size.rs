//! How large a figure is: on a screen, or on paper with text of a chosen size.

/// Height of text in units of a drawing.
const TEXT: f64 = 12.0;

/// Millimetres in a typographic point.
const POINT: f64 = 25.4 / 72.0;

/// How large a figure is.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Size {
    /// Units of the drawing across and down.
    pub(in crate::report) units: [u32; 2],
    /// What a unit measures on paper, in millimetres; nothing on a screen, where it is a pixel.
    pub(in crate::report) unit: Option<f64>,
}

impl Size {
    /// As reports have it.
    pub const SCREEN: Self = Self { units: [760, 320], unit: None };

    /// So many millimetres wide and high, with text of so many points; what is wrong with that, where it can't be drawn.
    pub fn on_paper([width, height]: [f64; 2], text: f64) -> Result<Self, String> {
        let unit = text * POINT / TEXT;
        let units = [width, height].map(|length| libm::round(length / unit));
        // Below this nothing is left for the curves.
        let least = [220.0, 180.0];
        if units[0] < least[0] || units[1] < least[1] {
            let [width, height] = least.map(|units| libm::ceil(units * unit));
            return Err(format!(
                "text of {text} pt needs a figure of at least {width}x{height} mm; make the figure larger or the text \
                 smaller"
            ));
        }
        Ok(Self { units: units.map(|units| units as u32), unit: Some(unit) })
    }

    /// Whether names have no room beside the curves.
    pub(in crate::report) const fn is_narrow(self) -> bool {
        self.units[0] < 560
    }

    /// The same width with another height.
    pub(in crate::report) const fn with_height(self, height: u32) -> Self {
        Self { units: [self.units[0], height], unit: self.unit }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_has_its_size_on_paper() {
        let size = Size::on_paper([85.0, 60.0], 8.0).unwrap();
        assert_eq!(size.units, [361, 255]);
        let text = size.unit.unwrap() * TEXT / POINT;
        assert!((text - 8.0).abs() < 1e-9, "{text}");
        let said = Size::on_paper([40.0, 30.0], 12.0).unwrap_err();
        assert!(said.starts_with("text of 12 pt needs a figure of at least 78x64 mm;"), "{said}");
    }
}
