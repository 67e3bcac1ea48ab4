/** The style sheet of the pictures. The colours are those of the reports. */
export const PICTURE_STYLE = `
.moving-picture { display: block; max-width: 100%; height: auto; color-scheme: light dark;
  background: light-dark(#ffffff, #171c24);
  font: 11px system-ui, 'Segoe UI', Roboto, 'Helvetica Neue', 'DejaVu Sans', sans-serif; }
.moving-picture text { fill: light-dark(#1b2330, #e6eaf0); }
.moving-picture .lane { stroke: light-dark(#dfe3e9, #2b333f); }
.moving-picture .time { stroke: light-dark(#eef1f5, #222a35); }
.moving-picture .press { stroke: light-dark(#1b2330, #e6eaf0); stroke-dasharray: 2 3; }
.moving-picture text.pressed { font-weight: 600; }
.moving-picture .marker { fill: light-dark(#1b2330, #e6eaf0); }
.moving-picture text.on-marker { fill: light-dark(#ffffff, #171c24); font-weight: 600; }
.moving-picture .plate { fill: light-dark(#eef1f5, #262f3c); }
.moving-picture text.outcome { font-size: 13px; font-weight: 600; }
.moving-picture text.told { paint-order: stroke; stroke: light-dark(#ffffff, #171c24);
  stroke-width: 3px; }
.moving-picture .gutter { fill: light-dark(#ffffff, #171c24); }
.moving-picture .name { font-weight: 600; font-size: 12px; }
.moving-picture .leader { fill: light-dark(#1f6f54, #3fb58b); }
.moving-picture text.on-leader { fill: light-dark(#ffffff, #04170f); font-weight: 600; }
.moving-picture .candidate { fill: light-dark(#f3c24c, #d9a532); }
.moving-picture text.on-candidate { fill: light-dark(#3d2c00, #241a00); font-weight: 600; }
.moving-picture .follower, .moving-picture .up { fill: light-dark(#d5dce6, #394455); }
.moving-picture .down { fill: light-dark(#ffffff, #171c24); stroke: light-dark(#8f99a8, #5d6878);
  stroke-dasharray: 4 3; }
.moving-picture text.on-down { fill: light-dark(#5b6678, #a0abbb); }
.moving-picture .call { fill: light-dark(#d9e6fb, #223658); stroke: light-dark(#7ba1de, #4f76b8); }
.moving-picture .call.refused, .moving-picture .call.unknown { stroke-dasharray: 3 3; }
.moving-picture .message { fill: none; stroke-width: 1.1; }
.moving-picture .sample { stroke-width: 2; }
.moving-picture .pre-vote { stroke: light-dark(#c77800, #f0a83c); stroke-dasharray: 3 2; }
.moving-picture .append { stroke: light-dark(#2f6fdb, #6ea4ff); }
.moving-picture .vote { stroke: light-dark(#c77800, #f0a83c); }
.moving-picture .heartbeat { stroke: light-dark(#a3adba, #5f6b7c); }
.moving-picture .snapshot { stroke: light-dark(#8447c6, #b78cf0); stroke-width: 2.5; }
.moving-picture .operations { stroke: light-dark(#16806f, #4cc4ae); }
.moving-picture .other { stroke: light-dark(#b0447c, #ee88b8); }
.moving-picture .head.append { fill: light-dark(#2f6fdb, #6ea4ff); }
.moving-picture .head.vote, .moving-picture .head.pre-vote { fill: light-dark(#c77800, #f0a83c); }
.moving-picture .head.heartbeat { fill: light-dark(#a3adba, #5f6b7c); }
.moving-picture .head.snapshot { fill: light-dark(#8447c6, #b78cf0); }
.moving-picture .head.operations { fill: light-dark(#16806f, #4cc4ae); }
.moving-picture .head.other { fill: light-dark(#b0447c, #ee88b8); }
.moving-picture .lost { stroke: light-dark(#c8102e, #ff5a6e); stroke-width: 1.5; }
.moving-picture .box { stroke-width: 1.5; }
.moving-picture .color-0 { fill: light-dark(#dbe7fb, #24406b); stroke: light-dark(#4a7fd0, #6ea4ff); }
.moving-picture .color-1 { fill: light-dark(#dcefe6, #1d4a3a); stroke: light-dark(#2d8a68, #3fb58b); }
.moving-picture .color-2 { fill: light-dark(#fbe9c6, #54400f); stroke: light-dark(#c08a1d, #d9a532); }
.moving-picture .color-3 { fill: light-dark(#f5dcea, #55284a); stroke: light-dark(#b0447c, #ee88b8); }
.moving-picture .color-4 { fill: light-dark(#e7def6, #3d2c60); stroke: light-dark(#8447c6, #b78cf0); }
.moving-picture .color-5 { fill: light-dark(#d8eef3, #1c4552); stroke: light-dark(#3a88a8, #6cc0e0); }
.moving-picture .plain { fill: none; stroke: light-dark(#5b6678, #a0abbb); }
.moving-picture .wrong { fill: light-dark(#ffd9de, #66202b); stroke: light-dark(#c8102e, #ff5a6e); stroke-width: 2; }
.moving-picture .open { fill-opacity: 0.25; stroke-dasharray: 3 2; }
.moving-picture .volatile { fill-opacity: 0; stroke-dasharray: 1.5 2.5; }
.moving-picture text.in-box { text-anchor: middle; font-variant-numeric: tabular-nums; fill-opacity: 1; stroke: none; }
.moving-picture text.more { fill: light-dark(#5b6678, #a0abbb); }
.picture { container-type: inline-size; }
.picture > .narrow { display: none; }
@container (max-width: 560px) {
  .picture > .wide { display: none; }
  .picture > .narrow { display: block; }
}
`;
