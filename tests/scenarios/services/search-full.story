    23.768 s  fax57 starts sending job 1 to server58, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server58.
    59.207 s  Page 2 of job 1 is confirmed at server58.
    77.502 s  Page 3 of job 1 is confirmed at server58.
    95.797 s  Page 4 of job 1 is confirmed at server58.
   114.092 s  Page 5 of job 1 is confirmed at server58.
   114.092 s  server58 accepts job 1.
   193.768 s  fax57 starts sending job 2 to server58, a fax for pc52 (a).
   210.912 s  Page 1 of job 2 is confirmed at server58.
   229.207 s  server58 keeps the caller of job 2 waiting.
   240.436 s  server58 stops keeping the caller of job 2 waiting.
   240.436 s  The call for job 2 at server58 drops.
   300.000 s  pc52 asks server58 which faxes have been received for it (S).
   300.001 s  server58 notifies pc52 that job 1 has been received (e).
   310.002 s  pc52 asks server58 for the image of job 1 (f).
   315.135 s  server58 sends pc52 the image of job 1 (a).
   316.252 s  Job 1 is delivered after 5 min 06 s.
   434.204 s  fax57 starts sending job 2 to server58, a fax for pc52 (a).
   451.349 s  Page 1 of job 2 is confirmed at server58.
   469.644 s  Page 2 of job 2 is confirmed at server58.
   487.939 s  Page 3 of job 2 is confirmed at server58.
   506.234 s  Page 4 of job 2 is confirmed at server58.
   524.528 s  Page 5 of job 2 is confirmed at server58.
   524.528 s  server58 accepts job 2.
   600.000 s  pc52 asks server58 which faxes have been received for it (S).
   600.001 s  server58 notifies pc52 that job 2 has been received (e).
   610.002 s  pc52 asks server58 for the image of job 2 (f).
   615.135 s  server58 sends pc52 the image of job 2 (a).
   616.252 s  Job 2 is delivered after 7 min 16 s.
