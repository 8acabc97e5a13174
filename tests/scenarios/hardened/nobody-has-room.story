    23.799 s  fax57 starts sending job 1 to server14, a fax for pc53 (a).
    42.018 s  Page 1 of job 1 is confirmed at server14.
    61.388 s  Page 2 of job 1 is confirmed at server14.
    80.758 s  Page 3 of job 1 is confirmed at server14.
   100.128 s  Page 4 of job 1 is confirmed at server14.
   119.498 s  Page 5 of job 1 is confirmed at server14.
   119.498 s  server14 accepts job 1.
   121.826 s  server14 notifies pc53 that job 1 has been received (e).
   143.799 s  fax57 starts sending job 2 to server14, a fax for pc52 (a).
   162.018 s  Page 1 of job 2 is confirmed at server14.
   181.388 s  Page 2 of job 2 is confirmed at server14.
   181.388 s  server14 needs disk space for job 2 and asks server15 (b, round 1).
   181.391 s  server15 can't help server14 with job 2 (b).
   181.392 s  No peer can help server14 with job 2 now.
   200.758 s  server14 needs disk space for job 2 and asks server15 (b, round 2).
   200.758 s  server14 keeps the caller of job 2 waiting (RNR).
   200.760 s  server15 can't help server14 with job 2 (b).
   200.762 s  No peer can help server14 with job 2 now.
   230.763 s  server14 needs disk space for job 2 and asks server15 (b, round 3).
   230.765 s  server15 can't help server14 with job 2 (b).
   230.766 s  No peer can help server14 with job 2 now.
   260.757 s  server14 stops keeping the caller of job 2 waiting.
   260.757 s  The call for job 2 at server14 drops.
   321.827 s  pc53 asks server14 for the image of job 1 (f).
   326.961 s  server14 sends pc53 the image of job 1 (a).
   328.077 s  Job 1 is delivered after 5 min 18 s.
   454.556 s  fax57 starts sending job 2 to server14, a fax for pc52 (a).
   472.776 s  Page 1 of job 2 is confirmed at server14.
   492.146 s  Page 2 of job 2 is confirmed at server14.
   511.516 s  Page 3 of job 2 is confirmed at server14.
   530.886 s  Page 4 of job 2 is confirmed at server14.
   550.256 s  Page 5 of job 2 is confirmed at server14.
   550.256 s  server14 accepts job 2.
   552.584 s  server14 notifies pc52 that job 2 has been received (e).
   612.585 s  pc52 asks server14 for the image of job 2 (f).
   617.719 s  server14 sends pc52 the image of job 2 (a).
   618.835 s  Job 2 is delivered after 8 min 09 s.
