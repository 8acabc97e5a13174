    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.000 s  pc52 submits job 5 to server16, a fax for ws55 (a).
    10.892 s  pc52 submits job 2 to server14, a fax for fax58: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 3 to server14, a fax for fax59: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 4 to server14, a fax for pc53: only the header, as the pages are already there (a).
    10.893 s  server14 accepts job 1.
    10.893 s  server16 accepts job 5.
    10.893 s  server16 notifies ws55 that job 5 has been received (e).
    10.893 s  server14 accepts job 2.
    10.893 s  server14 accepts job 3.
    10.893 s  server14 accepts job 4.
    10.893 s  server14 notifies pc53 that job 4 has been received (e).
    20.000 s  Job 1 moves from server14 to server15 instantly.
    20.000 s  Job 2 moves from server14 to server15 instantly.
    20.000 s  Job 3 moves from server14 to server15 instantly.
    20.000 s  Job 4 moves from server14 to server15 instantly.
    20.000 s  server14 goes down.
    20.000 s  The call for job 1 at server14 drops.
    26.714 s  server15 starts sending job 2 to fax58 (k).
    26.714 s  server16 starts sending job 3 to fax59 (k).
    43.858 s  Page 1 of job 2 is confirmed at server15.
    43.858 s  Page 1 of job 3 is confirmed at server16.
    91.567 s  Page 2 of job 2 is confirmed at server15.
    91.567 s  Job 2 is delivered after 1 min 22 s.
    91.567 s  Page 2 of job 3 is confirmed at server16.
    91.567 s  Job 3 is delivered after 1 min 22 s.
    93.895 s  server15 tells pc52 that job 2 has been sent (m).
    93.895 s  server15 tells pc52 that job 3 has been sent (m).
   107.663 s  server15 starts sending job 1 to fax57 (k).
   124.807 s  Page 1 of job 1 is confirmed at server15.
   130.894 s  pc53 asks server15 for the image of job 4 (f).
   132.948 s  server15 sends pc53 the image of job 4 (a).
   133.396 s  Job 4 is delivered after 2 min 03 s.
   172.515 s  Page 2 of job 1 is confirmed at server15.
   172.515 s  Job 1 is delivered after 2 min 43 s.
   174.843 s  server15 tells pc52 that job 1 has been sent (m).
   190.894 s  ws55 asks server16 for the image of job 5 (f).
   192.948 s  server16 sends ws55 the image of job 5 (a).
   193.395 s  Job 5 is delivered after 3 min 03 s.
